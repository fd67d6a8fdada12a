// An application may have types with the names in this namespace. In a namespace that it already imports, they would be ambiguous.
namespace Akka.Smr.Calls;

/// <summary>The kind of failure, for the outcome <see cref="SmrOutcome.Failed"/>. A failed request has changed nothing.</summary>
public enum SmrFailure : byte
{
    /// <summary>
    /// The request has not failed, or the kind is not known: an earlier release has answered, the group is Byzantine, or the request was a
    /// retry whose first failure is no longer retained.
    /// </summary>
    Unspecified = 0,

    /// <summary>The handler has returned <c>Refuse</c> or <c>Fail</c>. The reason and the value are meant for the caller.</summary>
    Refused = 1,

    /// <summary>
    /// The handler has thrown or timed out, or its result was invalid. The reason may reveal internals, so do not show it to a client.
    /// </summary>
    Threw = 2,

    /// <summary>An aggregate does not have the expected version. Read it again.</summary>
    Conflict = 3,
}
