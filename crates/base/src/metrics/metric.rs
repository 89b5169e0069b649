//! Metric declarations. Programs register all their metrics at startup. If a counter weren't registered until its first
//! event, Prometheus would miss that event.

/// A metric's name, help text and type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Metric {
    /// The name under which the metric is exported.
    pub name: &'static str,
    help: &'static str,
    kind: Kind,
    is_labelled: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Counter,
    Gauge,
    Histogram,
}

impl Metric {
    /// Declares a counter, which counts events.
    pub const fn counter(name: &'static str, help: &'static str) -> Self {
        Self { name, help, kind: Kind::Counter, is_labelled: false }
    }

    /// Declares a gauge, which holds a current value.
    pub const fn gauge(name: &'static str, help: &'static str) -> Self {
        Self { name, help, kind: Kind::Gauge, is_labelled: false }
    }

    /// Declares a histogram, which records the distribution of values.
    pub const fn histogram(name: &'static str, help: &'static str) -> Self {
        Self { name, help, kind: Kind::Histogram, is_labelled: false }
    }

    /// Marks the metric as having labels. The code that knows the label values must initialize each series at startup.
    #[must_use]
    pub const fn labelled(self) -> Self {
        Self { is_labelled: true, ..self }
    }

    /// Registers the metric's help text, and initializes the metric to 0 unless it has labels.
    fn register(&self) {
        let Self { name, help, kind, is_labelled } = *self;
        match kind {
            Kind::Counter => metrics::describe_counter!(name, help),
            Kind::Gauge => metrics::describe_gauge!(name, help),
            Kind::Histogram => metrics::describe_histogram!(name, help),
        }
        match kind {
            _ if is_labelled => {}
            Kind::Counter => metrics::counter!(name).increment(0),
            Kind::Gauge => metrics::gauge!(name).increment(0.0),
            Kind::Histogram => drop(metrics::histogram!(name)),
        }
    }
}

/// Registers the metrics' help texts, and initializes the unlabelled metrics to 0.
pub fn register<'a>(all: impl IntoIterator<Item = &'a Metric>) {
    all.into_iter().for_each(Metric::register);
}
