namespace Akka.Smr.Protocol.Messages;

/// <summary>What a replica says to a question that waits until there is something to tell.</summary>
internal interface ILongPollResponse : ISmrMessage
{
    /// <summary>Whose question is answered.</summary>
    long Id { get; }

    /// <summary>Whether this replica can't say: another one may.</summary>
    bool IsNotHere { get; }
}

/// <summary>To a replica, from a node's reader: say so when entries behind this one are applied. Answered by <see cref="IndexKnown"/>.</summary>
/// <param name="Id">The asker's number for it.</param>
/// <param name="After">An index of the log.</param>
/// <param name="Wait">How long the answer may take if nothing comes.</param>
internal sealed record AwaitIndex(long Id, long After, TimeSpan Wait) : ISmrMessage;

/// <summary>From a replica: queries that come from now on see everything up to here.</summary>
/// <param name="Id">Whose question is answered.</param>
/// <param name="Index">The index; the one that was asked about, or less, if nothing has come. Zero from a replica that can't say.</param>
internal sealed record IndexKnown(long Id, long Index) : ILongPollResponse
{
    public bool IsNotHere => Index == 0;
}
