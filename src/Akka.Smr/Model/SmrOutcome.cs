namespace Akka.Smr;

/// <summary>The outcome of a request, as far as it is known.</summary>
public enum SmrOutcome : byte
{
    /// <summary>The command was committed and applied, or the query was served.</summary>
    Done = 0,

    /// <summary>
    /// The handler called <c>Fail</c> or threw; see <see cref="SmrResult{T}.Failure"/>. <see cref="SmrResult{T}.Detail"/> has the reason or
    /// the exception's message. A failed command is committed, but leaves the state unchanged on every replica.
    /// </summary>
    Failed = 1,

    /// <summary>The request was not applied and never will be.</summary>
    Rejected = 2,

    /// <summary>This node does not know whether the request was, or will be, applied.</summary>
    Unknown = 3,
}
