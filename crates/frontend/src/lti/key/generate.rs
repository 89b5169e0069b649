//! Generates an RSA key from random probable primes, after FIPS 186-5, appendix A.1.3.
//!
//! ring signs with RSA keys but can't generate them, and the `rsa` crate has an open advisory (RUSTSEC-2023-0071). The
//! arithmetic here doesn't run in constant time. It runs once for each key, on the key's own computer, and only ring
//! uses the key afterwards.

use num_bigint::BigUint;
use num_integer::Integer as _;
use ring::error::Unspecified;
use ring::rand::SecureRandom;

use super::der;

const PRIME_BYTES: usize = 128;
const PRIME_BITS: u64 = 8 * PRIME_BYTES as u64;
const PUBLIC_EXPONENT: u32 = 65_537;
/// Primes that share their first 100 bits would make the modulus easy to factor.
const MIN_DISTANCE_BITS: u64 = PRIME_BITS - 100;
/// The standard asks for 5 rounds at this size.
const MILLER_RABIN_ROUNDS: usize = 16;
/// Dividing by the odd numbers below this rejects most candidates cheaply.
const TRIAL_DIVISORS_BELOW: u32 = 1_000;

/// Returns a new `RSAPrivateKey` in DER.
pub(super) fn private_key(random: &dyn SecureRandom) -> Result<Vec<u8>, Unspecified> {
    loop {
        let mut primes = [random_prime(random)?, random_prime(random)?];
        primes.sort();
        let [q, p] = primes;
        if let Some(numbers) = key_numbers(p, q) {
            return Ok(der::integers(&numbers));
        }
    }
}

/// Returns the fields of `RSAPrivateKey` for the primes `p` ≥ `q`, or `None` if they make no good key.
fn key_numbers(p: BigUint, q: BigUint) -> Option<[BigUint; 9]> {
    let public_exponent = BigUint::from(PUBLIC_EXPONENT);
    let p_minus_one = &p - 1_u32;
    let q_minus_one = &q - 1_u32;
    let private_exponent = public_exponent.modinv(&p_minus_one.lcm(&q_minus_one))?;
    if (&p - &q).bits() <= MIN_DISTANCE_BITS || private_exponent.bits() <= PRIME_BITS {
        return None;
    }

    let version = BigUint::ZERO;
    let modulus = &p * &q;
    let exponent_for_p = &private_exponent % p_minus_one;
    let exponent_for_q = &private_exponent % q_minus_one;
    let coefficient = q.modinv(&p)?;
    Some([version, modulus, public_exponent, private_exponent, p, q, exponent_for_p, exponent_for_q, coefficient])
}

fn random_prime(random: &dyn SecureRandom) -> Result<BigUint, Unspecified> {
    loop {
        let mut candidate = random_number(random)?;
        // With its two highest bits set, the product of two primes has its full length.
        for bit in [0, PRIME_BITS - 2, PRIME_BITS - 1] {
            candidate.set_bit(bit, true);
        }

        if !has_small_factor(&candidate) && is_probable_prime(&candidate, random)? {
            return Ok(candidate);
        }
    }
}

fn random_number(random: &dyn SecureRandom) -> Result<BigUint, Unspecified> {
    let mut bytes = [0; PRIME_BYTES];
    random.fill(&mut bytes)?;
    Ok(BigUint::from_bytes_be(&bytes))
}

fn has_small_factor(candidate: &BigUint) -> bool {
    (3..TRIAL_DIVISORS_BELOW).step_by(2).any(|divisor| candidate % divisor == BigUint::ZERO)
}

/// Runs the Miller-Rabin test (FIPS 186-5, appendix B.3.1) on an odd number above 3.
fn is_probable_prime(candidate: &BigUint, random: &dyn SecureRandom) -> Result<bool, Unspecified> {
    for _ in 0..MILLER_RABIN_ROUNDS {
        let base = random_number(random)? % (candidate - 3_u32) + 2_u32;
        if proves_composite(&base, candidate) {
            return Ok(false);
        }
    }
    Ok(true)
}

fn proves_composite(base: &BigUint, candidate: &BigUint) -> bool {
    let minus_one = candidate - 1_u32;
    let twos = minus_one.trailing_zeros().unwrap_or(0);

    let mut power = base.modpow(&(&minus_one >> twos), candidate);
    if power == BigUint::from(1_u32) {
        return false;
    }
    for _ in 0..twos {
        if power == minus_one {
            return false;
        }
        power = &power * &power % candidate;
    }
    true
}

#[cfg(test)]
mod tests {
    use ring::rand::SystemRandom;

    use super::*;

    fn is_prime(number: &BigUint) -> bool {
        is_probable_prime(number, &SystemRandom::new()).unwrap()
    }

    fn mersenne(exponent: u32) -> BigUint {
        (BigUint::from(1_u32) << exponent) - 1_u32
    }

    /// The range has Carmichael numbers such as 561, and 2,047, which passes the test to the base 2.
    #[test]
    fn agrees_with_trial_division() {
        for number in (5..3_000_u32).step_by(2) {
            let expected = (2..=number.isqrt()).all(|divisor| !number.is_multiple_of(divisor));
            assert_eq!(is_prime(&number.into()), expected, "{number}");
        }
    }

    #[test]
    fn tells_large_primes_from_composites() {
        assert!(is_prime(&mersenne(521)) && is_prime(&mersenne(607)));
        assert!(!is_prime(&mersenne(523)));
        assert!(!is_prime(&(mersenne(521) * mersenne(127))));
    }

    #[test]
    fn close_primes_make_no_key() {
        let prime = random_prime(&SystemRandom::new()).unwrap();
        assert_eq!(key_numbers(&prime + 2_u32, prime), None);
    }
}
