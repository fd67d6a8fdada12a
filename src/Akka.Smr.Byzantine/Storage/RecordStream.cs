using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Runtime.Dispatchers;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Storage;

/// <summary>Numbered records under one persistence id. Operations complete in order, and call back in the owning actor.</summary>
internal sealed class RecordStream(IActorContext owner, IActorRef journal, string id)
{
    private const int DeleteInterval = 256;

    private readonly IActorRef _actor = owner.ActorOnSameDispatcher(Props.Create<StreamActor>(journal));

    /// <summary>The number of the last record, which may not be durable yet.</summary>
    public long Last { get; private set; }

    public void Open(Action then) => Run(new ReplayMessages(1, 0, 0, id, _actor), (_, highest) =>
    {
        Last = highest;
        then();
    });

    public void Read(long number, Action<byte[]> then) => Run(
        new ReplayMessages(number, number, 1, id, _actor),
        (record, _) => then(record ?? throw new IOException($"Its storage has lost record {number} of {id}. Replace the validator.")));

    public void TryRead(long number, Action<byte[]?> then) => _actor.Tell(
        new StreamActor.Operation(new ReplayMessages(number, number, 1, id, _actor), (record, _) => then(record), MayFail: true));

    public void Append(IMessage record, Action then) => Run(
        new WriteMessages([new AtomicWrite(new Persistent(record.ToByteArray(), ++Last, id, writerGuid: id))], _actor, 0), (_, _) =>
            then());

    /// <summary>Appends a record that makes all earlier ones obsolete. If their deletion fails, the next one includes them.</summary>
    public void Replace(IMessage record, Action then)
    {
        var number = Last + 1;
        Append(record, () =>
        {
            if (number % DeleteInterval == 0)
                journal.Tell(new DeleteMessagesTo(id, number - 1, _actor), _actor);
            then();
        });
    }

    private void Run(IJournalRequest request, Action<byte[]?, long> then) => _actor.Tell(new StreamActor.Operation(request, then));
}
