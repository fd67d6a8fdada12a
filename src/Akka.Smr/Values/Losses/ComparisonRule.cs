using Akka.Smr.Values.Code;

namespace Akka.Smr.Values.Losses;

/// <summary>The differences that a <see cref="StateComparison"/> reports.</summary>
internal enum ComparisonRule
{
    /// <summary>All except those of caches; see <see cref="PrivateField.IsCacheIn"/>.</summary>
    State,

    /// <summary>
    /// All except those of caches that a public getter fills. Logged commands have failed by this rule, so it must not change.
    /// </summary>
    Row,

    /// <summary>Like <see cref="State"/>. A private field counts as public if a public member shows the difference.</summary>
    Output,

    /// <summary>
    /// Like <see cref="Output"/>, and an unpaired surrogate must survive too. An output cannot have this rule: its text may come from the
    /// state, where only the replicas that have not read a snapshot of an earlier version still have the surrogate.
    /// </summary>
    Request,

    /// <summary>All except those of fields that may be caches. No method of the application is called.</summary>
    WithoutCaches,
}
