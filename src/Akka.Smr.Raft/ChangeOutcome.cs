namespace Akka.Smr.Raft;

/// <summary>The outcome of a membership change or a leadership transfer.</summary>
internal enum ChangeOutcome : byte
{
    /// <summary>The operation is complete and committed.</summary>
    Succeeded,

    /// <summary>The operation definitely did not start. The refusal reason gives the cause.</summary>
    Refused,

    /// <summary>The operation was abandoned.</summary>
    Abandoned,

    /// <summary>This replica lost leadership during the operation and does not know the outcome.</summary>
    Unknown,
}
