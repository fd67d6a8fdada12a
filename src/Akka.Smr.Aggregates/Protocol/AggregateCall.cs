namespace Akka.Smr.Aggregates.Protocol;

/// <summary>What an aggregate has done outside.</summary>
/// <param name="Id">The aggregate's.</param>
/// <param name="Message">What is to be done.</param>
/// <param name="Born">Tells the aggregate from others that had, or will have, the same id.</param>
internal sealed record AggregateCall(string Id, object Message, long Born) : AggregateEnvelope(Id, Message)
{
    /// <summary>The key that it had before its aggregate moved, and keeps; empty if it has not.</summary>
    public string Key { get; init; } = "";
}
