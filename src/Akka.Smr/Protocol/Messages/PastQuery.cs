namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// A query to be answered on a state of the past. To any replica; answered by a <see cref="ReplyBatch"/> with its answer, and, if that takes
/// a while, by one without any answer before. It has a form of its own, so that a replica which does not know of past states is silent, and
/// does not answer with the present one.
/// </summary>
/// <param name="Request">The query.</param>
/// <param name="At">Which state.</param>
internal sealed record PastQuery(Request Request, StateAt At) : ISmrMessage
{
    /// <summary>How long anybody waits, or works for it: to bring a copy of the state machine to a past state takes as long as a start.</summary>
    public static TimeSpan Patience { get; } = TimeSpan.FromSeconds(60);
}
