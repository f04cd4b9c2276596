//! Writes code that compiles only while each released item exists with its released type.
//!
//! The macros that the code calls are defined in `tests/released/main.rs`.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use rustdoc_types::{
    Attribute, Enum, Function, Generics, Id, Impl, Item, ItemEnum, Struct, StructKind, Trait, Type, VariantKind,
};

use crate::api::{Api, Key, is_internal, last_segment};
use crate::syntax::{Printer, binder, is_lifetime, join, list, params};

/// Traits that are useless or unstable as bounds, and auto traits other than `Send` and `Sync`.
const IGNORED_TRAITS: [&str; 8] =
    ["Drop", "Freeze", "RefUnwindSafe", "StructuralPartialEq", "TrivialClone", "Unpin", "UnsafeUnpin", "UnwindSafe"];

/// Returns the lines of the check, leaving out the items that are named in `exceptions`.
pub fn generate(api: &Api, exceptions: BTreeSet<&str>) -> Vec<String> {
    let mut out = Checks { exceptions, lines: Vec::new(), statements: Vec::new(), functions: 0 };
    let mut modules: Vec<_> = api.modules.values().collect();
    modules.sort_by_key(|module| &module.paths);
    out.lines.push(format!("use ha_lab::{{{}}};", join(modules[0].names.iter().cloned(), ", ")));
    let mut imports: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for (module, name) in api.imports.iter().filter_map(|key| api.paths[key].rsplit_once("::")) {
        imports.entry(module).or_default().insert(name.to_owned());
    }
    out.lines.extend(imports.into_iter().map(|(module, names)| format!("use {module}::{{{}}};", join(names, ", "))));
    for module in modules {
        let names = join(module.names.iter().cloned(), ", ");
        out.lines.push(format!("exports!({} => {{{names}}});", module.paths.join(", ")));
    }

    let mut items: Vec<_> = api.paths.iter().collect();
    items.sort_by_key(|(_, path)| *path);
    let unnameable = Cell::new(false);
    for (&key, _) in items {
        let Some(path) = api.name(key).filter(|name| !out.exceptions.contains(name)) else { continue };
        let printer =
            Printer { api, krate: key.krate, self_type: "", self_trait: "", elided: None, unnameable: &unnameable };
        out.item(printer, path, api.item(key));
        for alias in api.aliases(key) {
            out.alias(path, alias, api.item(key));
        }
        out.flush_statements();
    }
    out.lines
}

/// The generic parameters and `where` predicates of a generated function.
#[derive(Clone, Default)]
struct Scope {
    params: Vec<String>,
    predicates: Vec<String>,
}

impl Scope {
    fn with(&self, printer: Printer, generics: &Generics) -> Self {
        let mut scope = self.clone();
        scope.params.extend(printer.declarations(generics));
        scope.predicates.extend(printer.predicates(generics));
        scope
    }
}

struct Checks<'a> {
    exceptions: BTreeSet<&'a str>,
    lines: Vec<String>,
    /// The current item's checks that need no generic parameters. They share one function.
    statements: Vec<String>,
    /// How many functions have been generated, for unique names.
    functions: usize,
}

impl Checks<'_> {
    fn includes(&self, owner: &str, member: &str) -> bool {
        !self.exceptions.contains(format!("{owner}::{member}").as_str())
    }

    fn item(&mut self, printer: Printer, path: &str, item: &Item) {
        match &item.inner {
            ItemEnum::Function(function) => self.function(printer, &Scope::default(), path, function),
            ItemEnum::Constant { type_, .. } => self.value(printer, &Scope::default(), path, type_),
            ItemEnum::Static(value) => {
                self.statements.push(format!("let _: *const {} = &{path};", printer.ty(&value.type_)));
            }
            ItemEnum::TypeAlias(alias) => {
                let scope = Scope::default().with(printer, &alias.generics);
                let signature = format!("(x: {}) -> {}", applied(path, &alias.generics), printer.ty(&alias.type_));
                self.define(printer, "fn", &scope, &signature, "x");
            }
            ItemEnum::Struct(definition) => {
                self.fields(printer, path, definition, item.attrs.contains(&Attribute::NonExhaustive));
                self.impls(printer, path, &definition.impls);
            }
            ItemEnum::Enum(definition) => {
                self.variants(printer, path, definition);
                self.impls(printer, path, &definition.impls);
            }
            ItemEnum::Trait(definition) => self.trait_items(printer, path, definition),
            _ => {}
        }
    }

    /// Checks that two names of an item still have the same type, because the other checks use only one of them.
    fn alias(&mut self, path: &str, alias: &str, item: &Item) {
        let statement = match &item.inner {
            ItemEnum::Struct(Struct { generics, .. }) | ItemEnum::Enum(Enum { generics, .. })
                if generics.params.is_empty() =>
            {
                format!("let _ = |x: {alias}| -> {path} {{ x }};")
            }
            ItemEnum::Function(function) if !function.generics.params.iter().all(is_lifetime) => return,
            ItemEnum::Function(_) | ItemEnum::Constant { .. } => format!("let _ = [{alias}, {path}];"),
            _ => return,
        };
        self.statements.push(statement);
    }

    fn fields(&mut self, printer: Printer, path: &str, definition: &Struct, non_exhaustive: bool) {
        let ty = applied(path, &definition.generics);
        let printer = Printer { self_type: &ty, ..printer };
        let (ids, has_private_fields) = match &definition.kind {
            StructKind::Unit => (Vec::new(), false),
            StructKind::Tuple(fields) => (fields.iter().flatten().copied().collect(), fields.contains(&None)),
            StructKind::Plain { fields, has_stripped_fields } => (fields.clone(), *has_stripped_fields),
        };
        let mut body = list("fields!(x => ", self.named_fields(printer, path, &ids), ");");
        if !has_private_fields && !non_exhaustive {
            // Users could build this struct, so it must not gain a private field or become non-exhaustive.
            let construction = match definition.kind {
                StructKind::Plain { .. } => format!(" {path} {{ ..x }};"),
                StructKind::Tuple(_) => format!(" {path}({});", join((0..ids.len()).map(|n| format!("x.{n}")), ", ")),
                StructKind::Unit => format!(" {path};"),
            };
            body.push_str(&construction);
        }
        // The compiler infers `_` in a function body.
        printer.unnameable.set(false);
        if !body.is_empty() {
            let scope = Scope::default().with(printer, &definition.generics);
            self.define(printer, "fn", &scope, &format!("(x: {ty})"), &body);
        }
    }

    /// Prints `name: Type` for each field.
    fn named_fields(&self, printer: Printer, owner: &str, ids: &[Id]) -> Vec<String> {
        let fields = members(printer, ids).filter(|(name, _)| self.includes(owner, name));
        fields.map(|(name, field)| format!("{name}: {}", field_type(printer, field))).collect()
    }

    fn variants(&mut self, printer: Printer, path: &str, definition: &Enum) {
        let ty = applied(path, &definition.generics);
        let printer = Printer { self_type: &ty, ..printer };
        let variants = members(printer, &definition.variants).filter(|(name, _)| self.includes(path, name));
        let variants = variants.map(|(name, item)| {
            let ItemEnum::Variant(variant) = item else { panic!("{path}::{name} is not a variant") };
            match &variant.kind {
                VariantKind::Plain => name.to_owned(),
                VariantKind::Tuple(fields) => {
                    let ids: Vec<_> = fields.iter().flatten().copied().collect();
                    format!(
                        "{name}({})",
                        join(members(printer, &ids).map(|(_, field)| field_type(printer, field)), ", ")
                    )
                }
                VariantKind::Struct { fields, .. } => {
                    format!(
                        "{name} {{ {} }}",
                        self.named_fields(printer, &format!("{path}::{name}"), fields).join(", ")
                    )
                }
            }
        });
        let body = format!("variants!(x, {path} => {});", join(variants, ", "));
        printer.unnameable.set(false);
        let scope = Scope::default().with(printer, &definition.generics);
        self.define(printer, "fn", &scope, &format!("(x: {ty})"), &body);
    }

    fn impls(&mut self, printer: Printer, owner: &str, ids: &[Id]) {
        // Bounds without generic parameters, by the type that they apply to.
        let mut bounds: Vec<(String, Vec<String>)> = Vec::new();
        for &id in ids {
            let ItemEnum::Impl(block) = &printer.api.item(Key { krate: printer.krate, id }).inner else { continue };
            let trait_name = block.trait_.as_ref().map(|path| last_segment(&path.path));
            let ignored = trait_name.is_some_and(|name| IGNORED_TRAITS.contains(&name) || !self.includes(owner, name));
            // The `Send` and `Sync` that rustdoc infers for a generic type lack the type's own bounds.
            let incomplete = block.is_synthetic && !block.generics.params.iter().all(is_lifetime);
            if ignored || incomplete || block.blanket_impl.is_some() || block.is_negative {
                continue;
            }
            // `impl Type<'_>` needs a name for its lifetime.
            let ty = Printer { elided: Some("'i"), ..printer }.ty(&block.for_);
            let printer = Printer { self_type: &ty, ..printer };
            let mut scope = Scope::default().with(printer, &block.generics);
            if ty.contains("'i") {
                scope.params.insert(0, "'i".to_owned());
            }
            let Some(bound) = implemented_trait(printer, block) else {
                self.associated_items(printer, &scope, owner, &format!("<{ty}>"), &block.items);
                continue;
            };
            if printer.unnameable.take() {
                // The trait is private.
            } else if block.generics.params.iter().all(is_lifetime) && !ty.contains('\'') && !bound.contains("'i") {
                let bound = binder(&block.generics.params) + &bound;
                match bounds.iter_mut().find(|(other, _)| *other == ty) {
                    Some((_, all)) => all.push(bound),
                    None => bounds.push((ty, vec![bound])),
                }
            } else {
                if bound.contains("'i") && !ty.contains("'i") {
                    scope.params.insert(0, "'i".to_owned());
                }
                self.define(printer, "fn", &scope, &format!("(x: {ty}) -> impl {bound}"), "x");
            }
        }
        if !bounds.is_empty() {
            // The compiler rejects a false `where` clause that has no generic parameters.
            let predicates = bounds.iter().map(|(ty, all)| format!("{ty}: {}", all.join(" + "))).collect();
            self.define(printer, "fn", &Scope { params: Vec::new(), predicates }, "()", "");
        }
    }

    fn trait_items(&mut self, printer: Printer, path: &str, definition: &Trait) {
        let bound = applied(path, &definition.generics);
        let printer = Printer { self_type: "This", self_trait: &bound, ..printer };
        let mut scope = Scope::default().with(printer, &definition.generics);
        scope.params.push(format!("This: {bound}"));
        if !definition.bounds.is_empty() {
            self.define(
                printer,
                "fn",
                &scope,
                &format!("(x: This) -> impl {}", printer.bounds(&definition.bounds)),
                "x",
            );
        }
        self.associated_items(printer, &scope, path, &format!("<This as {bound}>"), &definition.items);
        // Implementations for our own types are checked with those types.
        let is_foreign = |id: &Id| match &printer.api.item(Key { krate: printer.krate, id: *id }).inner {
            ItemEnum::Impl(Impl { for_: Type::ResolvedPath(ty), .. }) => {
                printer.api.resolve(printer.krate, ty.id).is_none()
            }
            _ => true,
        };
        let foreign: Vec<_> = definition.implementations.iter().copied().filter(is_foreign).collect();
        self.impls(Printer { self_trait: "", ..printer }, path, &foreign);
    }

    /// Checks the methods, constants and types of an inherent `impl` or a trait. `prefix` is the path to call them by.
    fn associated_items(&mut self, printer: Printer, scope: &Scope, owner: &str, prefix: &str, ids: &[Id]) {
        for (name, item) in members(printer, ids) {
            let path = format!("{prefix}::{name}");
            match item {
                _ if !self.includes(owner, name) => {}
                ItemEnum::Function(function) => self.function(printer, scope, &path, function),
                ItemEnum::AssocConst { type_, .. } => self.value(printer, scope, &path, type_),
                ItemEnum::AssocType { bounds, .. } => {
                    let bounds = if bounds.is_empty() { "Sized".to_owned() } else { printer.bounds(bounds) };
                    self.define(printer, "fn", scope, &format!("(x: {path}) -> impl {bounds}"), "x");
                }
                other => panic!("unsupported associated item {other:?}"),
            }
        }
    }

    fn value(&mut self, printer: Printer, scope: &Scope, path: &str, ty: &Type) {
        let statement = format!("let _: {} = {path};", printer.ty(ty));
        printer.unnameable.set(false);
        if scope.params.is_empty() {
            self.statements.push(statement);
        } else {
            self.define(printer, "fn", scope, "()", &statement);
        }
    }

    /// Assigns the function to a pointer of its released type. A generic, `const` or `async` function is called instead, by a
    /// function with the released signature.
    fn function(&mut self, printer: Printer, scope: &Scope, path: &str, function: &Function) {
        let mut scope = scope.with(printer, &function.generics);
        let mut inputs: Vec<_> = function.sig.inputs.iter().map(|(_, ty)| printer.ty(ty)).collect();
        let mut output = printer.output(function.sig.output.as_ref());
        // A method's result borrows from `self`. In a free function, that lifetime needs a name.
        let mut borrow = None;
        if let Some((name, receiver @ Type::BorrowedRef { lifetime: None, .. })) = function.sig.inputs.first() {
            let named = Printer { elided: Some("'s"), ..printer };
            let named_output = named.output(function.sig.output.as_ref());
            if name == "self" && named_output != output {
                (inputs[0], output, borrow) = (named.ty(receiver), named_output, Some("'s".to_owned()));
            }
        }

        let has_impl_trait = inputs.iter().chain([&output]).any(|ty| ty.contains("impl "));
        if scope.params.is_empty() && !has_impl_trait && !function.header.is_const && !function.header.is_async {
            printer.unnameable.set(false);
            self.statements.push(format!(
                "let _: {}fn({}){output} = {path};",
                list("for<", borrow, "> "),
                inputs.join(", ")
            ));
            return;
        }
        scope.params.extend(borrow);
        let names: Vec<_> = ('a'..='z').take(inputs.len()).map(String::from).collect();
        let inputs = join(names.iter().zip(&inputs).map(|(name, ty)| format!("{name}: {ty}")), ", ");
        let types = params(&function.generics).filter(|param| !is_lifetime(param)).map(|param| param.name.clone());
        let call = format!("{path}{}({})", list("::<", types, ">"), names.join(", "));
        let (keyword, call) = if function.header.is_async {
            ("async fn", call + ".await")
        } else {
            (if function.header.is_const { "const fn" } else { "fn" }, call)
        };
        self.define(printer, keyword, &scope, &format!("({inputs}){output}"), &call);
    }

    /// Adds a function, unless its signature has a type without a public path.
    fn define(&mut self, printer: Printer, keyword: &str, scope: &Scope, signature: &str, body: &str) {
        if printer.unnameable.take() {
            eprintln!("not checked, because a type has no public path: {signature} {{ {body} }}");
            return;
        }
        let mut params = scope.params.clone();
        params.sort_by_key(|param| !param.starts_with('\''));
        let (params, predicates) = (list("<", params, ">"), list(" where ", scope.predicates.clone(), ""));
        self.functions += 1;
        self.lines.push(format!("{keyword} f{}{params}{signature}{predicates} {{ {body} }}", self.functions));
    }

    fn flush_statements(&mut self) {
        if !self.statements.is_empty() {
            self.functions += 1;
            self.lines.push(format!("fn f{}() {{ {} }}", self.functions, self.statements.join(" ")));
            self.statements.clear();
        }
    }
}

/// Prints the trait that `block` implements as a bound, with its associated types. Returns `None` for an inherent `impl`.
fn implemented_trait(printer: Printer, block: &Impl) -> Option<String> {
    let printer = Printer { elided: Some("'i"), ..printer };
    let bindings = members(printer, &block.items).filter_map(|(name, item)| match item {
        ItemEnum::AssocType { type_: Some(ty), .. } => Some(format!("{name} = {}", printer.ty(ty))),
        _ => None,
    });
    Some(printer.path(block.trait_.as_ref()?, bindings))
}

/// Prints a type or trait with its own parameters as arguments: `World<S>`.
fn applied(path: &str, generics: &Generics) -> String {
    path.to_owned() + &list("<", params(generics).map(|param| param.name.clone()), ">")
}

/// The names and definitions of fields, variants or associated items, other than internal ones.
fn members<'a>(printer: Printer<'a>, ids: &[Id]) -> impl Iterator<Item = (&'a str, &'a ItemEnum)> {
    let items = ids.iter().filter_map(move |id| printer.api.crates[printer.krate].index.get(id));
    items.filter(|item| !is_internal(item)).filter_map(|item| Some((item.name.as_deref()?, &item.inner)))
}

fn field_type(printer: Printer, field: &ItemEnum) -> String {
    let ItemEnum::StructField(ty) = field else { panic!("{field:?} is not a field") };
    printer.ty(ty)
}
