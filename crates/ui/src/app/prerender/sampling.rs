//! Finds the sizes between which a page can be interpolated, and packs the pages of those sizes.

use serde::Serialize;

/// How far an interpolated coordinate may be off, in pixels. The stage rounds most of them to whole pixels.
const TOLERANCE: f64 = 1.0;

/// A page at one size, split at its numbers.
pub struct Sample {
    /// The text before each number, and after the last.
    texts: Vec<String>,
    /// Each number as it is written, and its value.
    numbers: Vec<(String, f64)>,
}

impl Sample {
    pub fn of(markup: &str) -> Self {
        let is_numeric = |byte: &u8| byte.is_ascii_digit() || *byte == b'.';
        let (mut texts, mut numbers) = (vec![String::new()], Vec::new());
        for run in markup.as_bytes().chunk_by(|a, b| is_numeric(a) == is_numeric(b)).map(String::from_utf8_lossy) {
            if let Ok(value) = run.parse() {
                numbers.push((run.into_owned(), value));
                texts.push(String::new());
            } else {
                texts[numbers.len()].push_str(&run);
            }
        }
        Self { texts, numbers }
    }
}

/// Returns those of the `sizes` from which the pages of all others can be interpolated.
pub fn breakpoints(sizes: impl IntoIterator<Item = u32>, mut render: impl FnMut(u32) -> Sample) -> Vec<u32> {
    let samples: Vec<_> = sizes.into_iter().map(|size| (size, render(size))).collect();
    let mut kept: Vec<_> = samples.chunk_by(|a, b| a.1.texts == b.1.texts).flat_map(simplify).collect();
    kept.dedup();
    kept
}

/// Applies the Ramer–Douglas–Peucker algorithm to pages that differ only in their numbers.
fn simplify(samples: &[(u32, Sample)]) -> Vec<u32> {
    let ((from, first), (to, last)) = (&samples[0], &samples[samples.len() - 1]);
    let error = |(size, sample): &(u32, Sample)| {
        let share = f64::from(size - from) / f64::from((to - from).max(1));
        let interpolated = first.numbers.iter().zip(&last.numbers).map(|((_, a), (_, b))| a + (b - a) * share);
        interpolated.zip(&sample.numbers).map(|(value, (_, actual))| (value - actual).abs()).fold(0.0, f64::max)
    };
    match samples.iter().map(error).enumerate().max_by(|a, b| a.1.total_cmp(&b.1)) {
        Some((worst, error)) if error > TOLERANCE => {
            [simplify(&samples[..=worst]), simplify(&samples[worst..])].concat()
        }
        _ => vec![*from, *to],
    }
}

/// Pages without what they repeat.
#[derive(Default, Serialize)]
pub struct Packed {
    texts: Vec<String>,
    /// The markup around the numbers that vary. Each stretch is a list of indices into `texts`.
    templates: Vec<Vec<Vec<usize>>>,
    /// The indices of each page's template, and of the text that lists its numbers.
    pages: Vec<(usize, usize)>,
}

pub fn pack(samples: &[Sample]) -> Packed {
    let mut packed = Packed::default();
    for sample in samples {
        let alike: Vec<_> = samples.iter().filter(|other| other.texts == sample.texts).collect();
        let (mut texts, mut numbers) = (vec![sample.texts[0].clone()], Vec::new());
        for (index, (number, _)) in sample.numbers.iter().enumerate() {
            if alike.iter().all(|other| other.numbers[index].0 == *number) {
                texts[numbers.len()].push_str(number);
            } else {
                numbers.push(number.as_str());
                texts.push(String::new());
            }
            texts[numbers.len()].push_str(&sample.texts[index + 1]);
        }
        let mut index_of = |text: &str| intern(&mut packed.texts, text.to_owned());
        // Templates differ in a few elements, so shorter texts are shared more often.
        let template =
            texts.iter().map(|text| text.split_inclusive("</button>").map(&mut index_of).collect()).collect();
        packed.pages.push((intern(&mut packed.templates, template), index_of(&numbers.join(" "))));
    }
    packed
}

/// Returns the index of an item, after adding it if it is new.
fn intern<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    list.iter().position(|known| *known == item).unwrap_or_else(|| {
        list.push(item);
        list.len() - 1
    })
}
