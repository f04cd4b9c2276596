//! Prints rustdoc's types, bounds and generics as Rust source that compiles outside the crate that they come from.

use std::cell::Cell;

use rustdoc_types::{
    AssocItemConstraintKind, GenericArg, GenericArgs, GenericBound, GenericParamDef, GenericParamDefKind, Generics, Id,
    Path, PreciseCapturingArg, Term, TraitBoundModifier, Type, WherePredicate,
};

use crate::api::{Api, PRELUDE};

/// Prints the types of one item.
#[derive(Clone, Copy)]
pub struct Printer<'a> {
    pub api: &'a Api<'a>,
    /// The index of the crate that defines the item.
    pub krate: usize,
    /// What to print for `Self`.
    pub self_type: &'a str,
    /// The trait that the item belongs to, for `Self::Associated`.
    pub self_trait: &'a str,
    /// What to print for an elided lifetime, if not `'_`.
    pub elided: Option<&'a str>,
    /// Set when a type has no public path. Such a type is printed as `_`.
    pub unnameable: &'a Cell<bool>,
}

pub fn join(parts: impl IntoIterator<Item = String>, separator: &str) -> String {
    parts.into_iter().collect::<Vec<_>>().join(separator)
}

/// Joins `parts` with commas between `open` and `close`. Returns an empty string if there are no parts.
pub fn list(open: &str, parts: impl IntoIterator<Item = String>, close: &str) -> String {
    let parts = join(parts, ", ");
    if parts.is_empty() { parts } else { format!("{open}{parts}{close}") }
}

pub fn is_lifetime(param: &GenericParamDef) -> bool {
    matches!(param.kind, GenericParamDefKind::Lifetime { .. })
}

/// The declared parameters, without those that stand for `impl Trait` arguments.
pub fn params(generics: &Generics) -> impl Iterator<Item = &GenericParamDef> {
    generics.params.iter().filter(|param| !matches!(param.kind, GenericParamDefKind::Type { is_synthetic: true, .. }))
}

impl Printer<'_> {
    pub fn ty(self, ty: &Type) -> String {
        match ty {
            Type::ResolvedPath(path) => self.path(path, []),
            Type::Generic(name) if name == "Self" => self.self_type.to_owned(),
            Type::Primitive(name) if name == "never" => "!".to_owned(),
            Type::Generic(name) | Type::Primitive(name) => name.clone(),
            Type::Tuple(types) if types.len() == 1 => format!("({},)", self.ty(&types[0])),
            Type::Tuple(types) => format!("({})", self.types(types)),
            Type::Slice(element) => format!("[{}]", self.ty(element)),
            Type::Array { type_, len } => format!("[{}; {len}]", self.ty(type_)),
            Type::ImplTrait(bounds) => format!("impl {}", self.bounds(bounds)),
            Type::DynTrait(object) => {
                let traits =
                    object.traits.iter().map(|poly| binder(&poly.generic_params) + &self.path(&poly.trait_, []));
                format!("(dyn {})", join(traits.chain(object.lifetime.clone()), " + "))
            }
            Type::BorrowedRef { lifetime, is_mutable, type_ } => {
                let lifetime = self.lifetime(lifetime.as_deref().unwrap_or("'_"));
                let lifetime = if lifetime == "'_" { String::new() } else { lifetime + " " };
                let target = self.ty(type_);
                let target = if target.starts_with("impl ") { format!("({target})") } else { target };
                format!("&{lifetime}{}{target}", if *is_mutable { "mut " } else { "" })
            }
            Type::FunctionPointer(pointer) => {
                let inputs = pointer.sig.inputs.iter().map(|(_, ty)| ty);
                format!("{}fn{}", binder(&pointer.generic_params), self.signature(inputs, pointer.sig.output.as_ref()))
            }
            Type::QualifiedPath { name, self_type, trait_, .. } => {
                let owner = self.ty(self_type);
                match trait_ {
                    Some(path) if !path.path.is_empty() => format!("<{owner} as {}>::{name}", self.path(path, [])),
                    _ if owner == self.self_type && !self.self_trait.is_empty() => {
                        format!("<{owner} as {}>::{name}", self.self_trait)
                    }
                    _ => format!("{owner}::{name}"),
                }
            }
            Type::Infer | Type::Pat { .. } | Type::RawPointer { .. } => panic!("unsupported type {ty:?}"),
        }
    }

    pub fn types<'t>(self, types: impl IntoIterator<Item = &'t Type>) -> String {
        join(types.into_iter().map(|ty| self.ty(ty)), ", ")
    }

    /// Prints ` -> Type`, or nothing for a function without a return type.
    pub fn output(self, output: Option<&Type>) -> String {
        output.map(|ty| format!(" -> {}", self.ty(ty))).unwrap_or_default()
    }

    /// Prints a path with its generic arguments, followed by `bindings` such as `Item = u32`.
    pub fn path(self, path: &Path, bindings: impl IntoIterator<Item = String>) -> String {
        let Some(name) = self.name(path.id) else {
            self.unnameable.set(true);
            return "_".to_owned();
        };
        let mut parts = Vec::new();
        match path.args.as_deref() {
            Some(GenericArgs::Parenthesized { inputs, output }) => {
                return name + &self.signature(inputs, output.as_ref());
            }
            Some(GenericArgs::AngleBracketed { args, constraints }) => {
                parts.extend(args.iter().map(|arg| match arg {
                    GenericArg::Lifetime(name) => self.lifetime(name),
                    GenericArg::Type(ty) => self.ty(ty),
                    GenericArg::Const(constant) => constant.expr.clone(),
                    GenericArg::Infer => "_".to_owned(),
                }));
                parts.extend(constraints.iter().map(|constraint| match &constraint.binding {
                    AssocItemConstraintKind::Equality(Term::Type(ty)) => {
                        format!("{} = {}", constraint.name, self.ty(ty))
                    }
                    AssocItemConstraintKind::Constraint(bounds) => {
                        format!("{}: {}", constraint.name, self.bounds(bounds))
                    }
                    AssocItemConstraintKind::Equality(term) => panic!("unsupported constraint {term:?}"),
                }));
            }
            Some(GenericArgs::ReturnTypeNotation) | None => {}
        }
        name + &list("<", parts.into_iter().chain(bindings), ">")
    }

    pub fn bounds(self, bounds: &[GenericBound]) -> String {
        let bound = |bound: &GenericBound| match bound {
            GenericBound::TraitBound { trait_, generic_params, modifier } => {
                let maybe = if *modifier == TraitBoundModifier::Maybe { "?" } else { "" };
                format!("{}{maybe}{}", binder(generic_params), self.path(trait_, []))
            }
            GenericBound::Outlives(lifetime) => self.lifetime(lifetime),
            GenericBound::Use(captures) => {
                let name =
                    |(PreciseCapturingArg::Lifetime(name) | PreciseCapturingArg::Param(name)): &_| self.lifetime(name);
                format!("use<{}>", join(captures.iter().map(name), ", "))
            }
        };
        join(bounds.iter().map(bound), " + ")
    }

    /// Prints each generic parameter with its bounds.
    pub fn declarations(self, generics: &Generics) -> Vec<String> {
        let declare = |GenericParamDef { name, kind }: &GenericParamDef| {
            let bounds = match kind {
                GenericParamDefKind::Lifetime { outlives } => outlives.join(" + "),
                GenericParamDefKind::Type { bounds, .. } => self.bounds(bounds),
                GenericParamDefKind::Const { type_, .. } => return format!("const {name}: {}", self.ty(type_)),
            };
            if bounds.is_empty() { name.clone() } else { format!("{name}: {bounds}") }
        };
        params(generics).map(declare).collect()
    }

    /// Prints each predicate of the `where` clause.
    pub fn predicates(self, generics: &Generics) -> Vec<String> {
        let predicate = |predicate: &WherePredicate| match predicate {
            WherePredicate::BoundPredicate { type_, bounds, generic_params } => {
                format!("{}{}: {}", binder(generic_params), self.ty(type_), self.bounds(bounds))
            }
            WherePredicate::LifetimePredicate { lifetime, outlives } => format!("{lifetime}: {}", outlives.join(" + ")),
            WherePredicate::EqPredicate { .. } => panic!("unsupported predicate {predicate:?}"),
        };
        generics.where_predicates.iter().map(predicate).collect()
    }

    /// Prints `(A, B) -> C` for a function pointer or closure, which has its own scope for elided lifetimes.
    fn signature<'t>(self, inputs: impl IntoIterator<Item = &'t Type>, output: Option<&Type>) -> String {
        let inner = Self { elided: None, ..self };
        format!("({}){}", inner.types(inputs), inner.output(output))
    }

    fn lifetime(self, name: &str) -> String {
        self.elided.filter(|_| name == "'_").unwrap_or(name).to_owned()
    }

    /// The public path of a type or trait.
    ///
    /// For items of dependencies, rustdoc gives only the path of the definition, which often has private modules. This
    /// function guesses the re-export. A wrong guess makes the generated check fail to compile.
    fn name(self, id: Id) -> Option<String> {
        if let Some(key) = self.api.resolve(self.krate, id) {
            return self.api.name(key).map(str::to_owned);
        }
        let path: Vec<_> = self.api.crates[self.krate].paths.get(&id)?.path.iter().map(String::as_str).collect();
        Some(match path[..] {
            [krate, ..] if krate.starts_with("ha_lab") => return None,
            ["core", "fmt", "Result"] => "std::fmt::Result".to_owned(),
            ["core" | "alloc", .., name] if PRELUDE.contains(&name) => name.to_owned(),
            ["core", "sync", "atomic", name] => format!("std::sync::atomic::{name}"),
            ["core" | "alloc" | "std", module, .., name] => format!("std::{module}::{name}"),
            ["serde_core", module, .., name] => format!("serde::{module}::{name}"),
            ["rand_core", .., name] => format!("rand::rand_core::{name}"),
            [krate, .., name] => format!("{krate}::{name}"),
            _ => return None,
        })
    }
}

/// Prints `for<'a> `, or nothing if there are no parameters.
pub fn binder(params: &[GenericParamDef]) -> String {
    list("for<", params.iter().map(|param| param.name.clone()), "> ")
}
