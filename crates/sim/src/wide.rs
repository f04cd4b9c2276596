//! The full 128-bit product of two words, used by random draws and by the trace hash.

/// Returns the low and high words of the product.
#[inline(always)]
pub(super) fn product(a: u64, b: u64) -> (u64, u64) {
    if cfg!(target_arch = "wasm32") { product_by_halves(a, b) } else { native_product(a, b) }
}

#[inline(always)]
fn native_product(a: u64, b: u64) -> (u64, u64) {
    let product = u128::from(a) * u128::from(b);
    (product as u64, (product >> 64) as u64)
}

/// Multiplies in 32-bit halves. WebAssembly has no wide multiply, and `u128` compiles to a call that returns through memory.
#[inline(always)]
fn product_by_halves(a: u64, b: u64) -> (u64, u64) {
    const LOW: u64 = 0xffff_ffff;
    // Nothing overflows. Wrapping operations avoid the overflow checks, which would make that same call.
    let times_plus = |x: u64, y: u64, carry: u64| x.wrapping_mul(y).wrapping_add(carry);
    let low = times_plus(a & LOW, b & LOW, 0);
    let middle = times_plus(a >> 32, b & LOW, low >> 32);
    // Covers nearly all random draws. With two unknown factors the optimiser recognises the pattern below and emits the call.
    if b <= LOW {
        return (a.wrapping_mul(b), middle >> 32);
    }
    let other = times_plus(a & LOW, b >> 32, middle & LOW);
    (a.wrapping_mul(b), times_plus(a >> 32, b >> 32, (middle >> 32) + (other >> 32)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Domain, Rng};

    #[test]
    fn the_product_by_halves_matches_the_native_product() {
        let mut rng = Rng::keyed(1, Domain::Step, 0, 0);
        let mut words = vec![0, 1, u32::MAX.into(), 1 << 32, u64::MAX];
        words.extend((0..100).map(|_| rng.word()));
        for a in &words {
            for b in &words {
                assert_eq!(product_by_halves(*a, *b), native_product(*a, *b), "{a} × {b}");
            }
        }
    }
}
