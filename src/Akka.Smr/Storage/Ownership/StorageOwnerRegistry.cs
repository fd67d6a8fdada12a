using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Ownership;

/// <summary>
/// The register of a storage: which members of a group have their records in it. Records stand under their member's name, so a node
/// that comes back under another one finds nothing, and would found its group anew over what it has. The register is found without
/// a name. It is in the snapshot store, an entry a member, each under the member's own number: several may share a database, and
/// none writes over another's. Every life of a replica writes its entry, which mends a register that was lost, or was not yet kept when
/// the disk was first used; only a replica without records reads it.
/// </summary>
internal sealed class StorageOwnerRegistry : UntypedActor
{
    private const int MaxNames = 8;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly GroupSettings _settings;
    private readonly IActorRef _store;
    private readonly string _id;
    private readonly List<string?> _names = [];
    private IActorRef _asker = ActorRefs.Nobody;

    public StorageOwnerRegistry(GroupSettings settings)
    {
        _settings = settings;
        _store = Persistence.Persistence.Instance.Apply(Context.System).SnapshotStoreFor(settings.SnapshotPluginId);
        _id = IdOf(settings);
    }

    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new StorageOwnerRegistry(settings));

    /// <summary>What puts this node's member into the register.</summary>
    public static SaveSnapshot MovingIn(GroupSettings settings, ActorSystem system) =>
        new(new SnapshotMetadata(IdOf(settings), MemberNames.IdOf(settings.NodeName).Value, system.Scheduler.Now.UtcDateTime), StorageOwnerEntry.Of(settings.NodeName));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case FindResidents:
                _asker = Sender;
                _names.Clear();
                FindBelow(long.MaxValue);
                break;
            case LoadSnapshotResult { Snapshot: { } found }:
                _names.Add(StorageOwnerEntry.Read(found.Snapshot));
                if (found.Metadata.SequenceNr > 1 && _names.Count < MaxNames)
                    FindBelow(found.Metadata.SequenceNr);
                else
                    Answer(new ResidentsFound([.. _names]));
                break;
            case LoadSnapshotResult:
                Answer(new ResidentsFound([.. _names]));
                break;
            case LoadSnapshotFailed failed:
                Answer(new ResidentsUnknown($"The snapshot store can't say whose records are in it: {failed.Cause.Message}"));
                break;
            case ReceiveTimeout:
                Answer(new ResidentsUnknown($"The snapshot store has not said for {_settings.JournalWriteTimeout.TotalSeconds} s whose records are in it."));
                break;
            case RegisterStorageOwner:
                _store.Tell(MovingIn(_settings, Context.System), Self);
                break;
            case SaveSnapshotFailure failed:
                _log.Warning(
                    "Group {0}: the snapshot store has not taken the name of member {1}, which is tried again at the next start: {2}",
                    _settings.Name, _settings.NodeName, failed.Cause.Message);
                Context.Stop(Self);
                break;
            case SaveSnapshotSuccess:
                // A life that has records asks nothing more.
                Context.Stop(Self);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // No member has this name.
    private static string IdOf(GroupSettings settings) => $"smr:{settings.Name}:=names";

    /// <summary>A store gives the highest entry up to a number, one at a time.</summary>
    private void FindBelow(long number)
    {
        _store.Tell(new LoadSnapshot(_id, new SnapshotSelectionCriteria(number - 1, DateTime.MaxValue), long.MaxValue), Self);
        Context.SetReceiveTimeout(_settings.JournalWriteTimeout);
    }

    private void Answer(object answer)
    {
        Context.SetReceiveTimeout(null);
        _asker.Tell(answer, Self);
    }
}
