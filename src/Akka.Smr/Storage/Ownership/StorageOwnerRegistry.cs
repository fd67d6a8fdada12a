using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Ownership;

/// <summary>
/// Records which members of a group have data in a storage. Records are stored under their member's name, so a node that restarts under
/// another name would find nothing and bootstrap the group again over its existing data. The registry can be found without a member name.
/// It is in the snapshot store, with one entry per member under the member's id, so members that share a database do not overwrite each
/// other. Every incarnation of a replica writes its entry, which repairs a registry that was lost or did not exist when the storage was
/// first used. Only a replica without records reads it.
/// </summary>
internal sealed class StorageOwnerRegistry : UntypedActor
{
    private const int MaxNames = 8;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly GroupSettings _settings;
    private readonly IActorRef _store;
    private readonly string _id;
    private readonly List<string?> _names = [];
    private IActorRef _requester = ActorRefs.Nobody;

    public StorageOwnerRegistry(GroupSettings settings)
    {
        _settings = settings;
        _store = DurablePlugins.Of(Context.System).SnapshotStore(settings);
        _id = JournalIds.Owners(settings);
    }

    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new StorageOwnerRegistry(settings));

    /// <summary>Creates the request that adds this node's member to the registry.</summary>
    public static SaveSnapshot RegistrationRequest(GroupSettings settings, ActorSystem system) =>
        new(new SnapshotMetadata(JournalIds.Owners(settings), MemberNames.IdOf(settings.NodeName).Value, system.Scheduler.Now.UtcDateTime),
            StorageOwnerEntry.Of(settings.NodeName));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case FindStorageOwners:
                _requester = Sender;
                _names.Clear();
                FindBelow(long.MaxValue);
                break;
            case LoadSnapshotResult { Snapshot: { } found }:
                _names.Add(StorageOwnerEntry.Read(found.Snapshot));
                if (found.Metadata.SequenceNr > 1 && _names.Count < MaxNames)
                    FindBelow(found.Metadata.SequenceNr);
                else
                    Answer(new StorageOwnersFound([.. _names]));
                break;
            case LoadSnapshotResult:
                Answer(new StorageOwnersFound([.. _names]));
                break;
            case LoadSnapshotFailed failed:
                Answer(new StorageOwnersUnknown($"Cannot read the list of storage owners from the snapshot store: {failed.Cause.Message}"));
                break;
            case ReceiveTimeout:
                Answer(
                    new StorageOwnersUnknown(
                        $"The snapshot store has not returned the list of storage owners within "
                        + $"{_settings.JournalWriteTimeout.TotalSeconds} s."));
                break;
            case RegisterStorageOwner:
                _store.Tell(RegistrationRequest(_settings, Context.System), Self);
                break;
            case SaveSnapshotFailure failed:
                _log.Warning(
                    "Group {0}: could not register member {1} as a storage owner in the snapshot store. "
                    + "This is retried at the next start: {2}",
                    _settings.Name, _settings.NodeName, failed.Cause.Message);
                Context.Stop(Self);
                break;
            case SaveSnapshotSuccess:
                // An incarnation that has records sends no further requests.
                Context.Stop(Self);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Loads the highest entry below a number. A store returns only one entry at a time.</summary>
    private void FindBelow(long number)
    {
        _store.Tell(new LoadSnapshot(_id, new SnapshotSelectionCriteria(number - 1, DateTime.MaxValue), long.MaxValue), Self);
        Context.SetReceiveTimeout(_settings.JournalWriteTimeout);
    }

    private void Answer(object answer)
    {
        Context.SetReceiveTimeout(null);
        _requester.Tell(answer, Self);
    }
}
