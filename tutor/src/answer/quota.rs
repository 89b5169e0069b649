//! Leaky-bucket rate limits on questions, per student and per course.

use std::collections::HashMap;
use std::time::{Duration, Instant};

/// A rate limit: a number of requests per period.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quota {
    /// The number of requests allowed in a burst.
    pub requests: u32,
    /// The time it takes for an exhausted quota to refill completely.
    pub period: Duration,
}

/// Tracks the quota usage of all students and courses.
#[derive(Debug)]
pub struct Quotas {
    student: Quota,
    course: Quota,
    buckets: HashMap<BucketKey, Bucket>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum BucketKey {
    Student(String, String),
    Course(String),
}

/// The number of requests used, as of the time `at`.
#[derive(Debug, Clone, Copy)]
struct Bucket {
    used: f64,
    at: Instant,
}

/// A quota is used up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Exceeded {
    /// The student's quota is used up. Contains the time until the next request is allowed.
    #[error("you have asked the tutor too many questions; ask again in {} s", .0.as_secs().max(1))]
    Student(Duration),
    /// The course's quota is used up. Contains the time until the next request is allowed.
    #[error("your course has asked the tutor too many questions; ask again in {} s", .0.as_secs().max(1))]
    Course(Duration),
}

impl Quotas {
    /// Creates quotas with the given limits. The student limit applies separately in each course.
    pub fn new(student: Quota, course: Quota) -> Quotas {
        Quotas { student, course, buckets: HashMap::new() }
    }

    /// Charges one request to both the student's and the course's quota. If either is used up, neither is charged.
    pub fn take(&mut self, course: &str, student: &str, now: Instant) -> Result<(), Exceeded> {
        self.prune(now);
        let student_key = BucketKey::Student(course.into(), student.into());
        let course_key = BucketKey::Course(course.into());
        let student_bucket = self.charged_bucket(&student_key, self.student, now).map_err(Exceeded::Student)?;
        let course_bucket = self.charged_bucket(&course_key, self.course, now).map_err(Exceeded::Course)?;
        self.buckets.insert(student_key, student_bucket);
        self.buckets.insert(course_key, course_bucket);
        Ok(())
    }

    /// Returns the bucket with one more request added. If that request would exceed the quota, returns the time to wait
    /// instead.
    fn charged_bucket(&self, key: &BucketKey, quota: Quota, now: Instant) -> Result<Bucket, Duration> {
        let used = self.buckets.get(key).map_or(0.0, |bucket| bucket.now(quota, now)) + 1.0;
        let excess = used - f64::from(quota.requests);
        if excess > 0.0 {
            return Err(quota.period.mul_f64(excess / f64::from(quota.requests.max(1))));
        }
        Ok(Bucket { used, at: now })
    }

    /// Removes the buckets whose quota has fully refilled.
    fn prune(&mut self, now: Instant) {
        let (student, course) = (self.student, self.course);
        self.buckets.retain(|key, bucket| {
            let quota = if matches!(key, BucketKey::Student(..)) { student } else { course };
            bucket.now(quota, now) > 0.0
        });
    }
}

impl Bucket {
    /// Returns how many requests still count against the quota at `now`, after refilling.
    fn now(self, quota: Quota, now: Instant) -> f64 {
        let elapsed_periods = now.saturating_duration_since(self.at).as_secs_f64() / quota.period.as_secs_f64();
        (self.used - elapsed_periods * f64::from(quota.requests)).max(0.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_mins(1);

    fn quotas(student: u32, course: u32) -> Quotas {
        let quota = |requests| Quota { requests, period: MINUTE };
        Quotas::new(quota(student), quota(course))
    }

    #[test]
    fn student_quota_allows_burst_then_refills() {
        let start = Instant::now();
        let mut quotas = quotas(2, 100);
        assert_eq!(quotas.take("cs", "ada", start), Ok(()));
        assert_eq!(quotas.take("cs", "ada", start), Ok(()));
        assert_eq!(quotas.take("cs", "ada", start), Err(Exceeded::Student(MINUTE / 2)));
        assert_eq!(quotas.take("cs", "bob", start), Ok(()));
        assert_eq!(quotas.take("math", "ada", start), Ok(()));
        assert_eq!(quotas.take("cs", "ada", start + MINUTE / 2), Ok(()));
        assert!(quotas.take("cs", "ada", start + MINUTE / 2).is_err());
    }

    #[test]
    fn request_over_course_quota_is_rejected_and_not_charged() {
        let start = Instant::now();
        let mut quotas = quotas(2, 3);
        for student in ["a", "b", "c"] {
            assert_eq!(quotas.take("cs", student, start), Ok(()));
        }
        assert!(matches!(quotas.take("cs", "d", start), Err(Exceeded::Course(_))));
        let later = start + MINUTE / 3;
        assert_eq!(quotas.take("cs", "d", later), Ok(()));
    }

    #[test]
    fn prunes_refilled_buckets() {
        let start = Instant::now();
        let mut quotas = quotas(2, 3);
        assert_eq!(quotas.take("cs", "ada", start), Ok(()));
        assert_eq!(quotas.take("math", "bob", start + MINUTE), Ok(()));
        assert_eq!(quotas.buckets.len(), 2);
    }
}
