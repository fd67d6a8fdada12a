using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Smr.Persistence.Tests.Transfer;

/// <summary>A persistent actor whose state is the list of its texts. Each command replies with the last sequence number.</summary>
internal sealed class Diary : UntypedPersistentActor
{
    private List<string> _texts = [];
    private IActorRef _waiting = ActorRefs.Nobody;

    public Diary(string id, string plugin) => (PersistenceId, JournalPluginId, SnapshotPluginId) =
        (id, $"akka.persistence.journal.{plugin}", $"akka.persistence.snapshot-store.{plugin}");

    public override string PersistenceId { get; }

    protected override void OnCommand(object message)
    {
        _waiting = message is Save or Forget or ForgetSnapshots ? Sender : _waiting;
        switch (message)
        {
            case Add add:
                PersistAll(add.Texts.Select(object (text) => add.Tags.Length > 0 ? new Tagged(text, add.Tags) : text).ToList(), _ => { });
                _texts.AddRange(add.Texts);
                DeferAsync(0, _ => Sender.Tell(LastSequenceNr));
                break;
            case Save:
                SaveSnapshot(string.Join('\n', _texts));
                break;
            case Forget forget:
                DeleteMessages(forget.UpTo);
                break;
            case ForgetSnapshots forget:
                DeleteSnapshots(new SnapshotSelectionCriteria(forget.UpTo));
                break;
            case Show:
                Sender.Tell($"{LastSequenceNr}: {string.Join(' ', _texts)}");
                break;
            case SaveSnapshotSuccess or DeleteMessagesSuccess or DeleteSnapshotsSuccess:
                _waiting.Tell(LastSequenceNr);
                break;
        }
    }

    protected override void OnRecover(object message)
    {
        if (message is SnapshotOffer { Snapshot: string saved })
            _texts = ["saved", .. saved.Split('\n')];
        else if (message is string text)
            _texts.Add(text);
    }

    internal sealed record Add(string[] Texts, params string[] Tags);

    internal sealed record Save;

    internal sealed record Forget(long UpTo);

    internal sealed record ForgetSnapshots(long UpTo);

    internal sealed record Show;
}
