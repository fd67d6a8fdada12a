using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Runtime.Randomness;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Appends and deletes the events of one persistence id, one write at a time. The journal replies to the owning actor. A persistent actor
/// cannot do this for a slot, because it finds its journal only by a plugin's id, and a slot's journal lasts for one claim.
/// </summary>
/// <param name="context">The owning actor's context.</param>
/// <param name="journal">The journal.</param>
/// <param name="id">The persistence id.</param>
/// <param name="highest">Its highest sequence number.</param>
/// <param name="done">Receives the outcome of each write. Only a success allows another one.</param>
internal sealed class PluginAppender(IActorContext context, IActorRef journal, string id, long highest, Action<FailedAppend?> done)
{
    private readonly IActorRef _self = context.Self;

    // Akka.NET's replay filter finds two writers by this id, so each incarnation has its own.
    private readonly string _writer = RandomSource.For(context.System, "journal-writer").NextGuid().ToString();

    /// <summary>The sequence number of the last event that is known to be stored.</summary>
    public long Last { get; private set; } = highest;

    public void Append(object payload) =>
        journal.Tell(new WriteMessages([new AtomicWrite(new Persistent(payload, Last + 1, id, writerGuid: _writer))], _self, 0), _self);

    public void DeleteUpTo(long sequenceNr) => journal.Tell(new DeleteMessagesTo(id, sequenceNr, _self), _self);

    /// <summary>Handles a reply to <see cref="Append"/>, and returns false for any other message.</summary>
    public bool TryHandle(object message)
    {
        switch (message)
        {
            case WriteMessageSuccess success:
                Last = success.Persistent.SequenceNr;
                done(null);
                return true;
            case WriteMessageFailure failure:
                done(new FailedAppend(failure.Cause, IsRejection: false));
                return true;
            case WriteMessageRejected rejection:
                done(new FailedAppend(rejection.Cause, IsRejection: true));
                return true;
            default:
                return message is WriteMessagesSuccessful or WriteMessagesFailed;
        }
    }
}

/// <summary>The failure of a write. Unless the journal has rejected it, the write may still take effect.</summary>
internal sealed record FailedAppend(Exception Cause, bool IsRejection);
