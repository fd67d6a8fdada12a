using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Ownership;

/// <summary>
/// Stores the bootstrap of a region to which a node's shards belong. Only group 0 stores the plan, so a restarted node could not otherwise
/// tell that the region was bootstrapped again. Like the <see cref="StorageOwnerRegistry"/>, it has one entry under each member's id.
/// </summary>
internal sealed class BootstrapIdStore : TimerActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly GroupSettings _settings;
    private readonly IActorRef _store;
    private readonly string _id;
    private readonly long _number;
    private string? _wanted;
    private bool _isRead;
    private bool _isStored;
    private bool _hasWarned;

    public BootstrapIdStore(GroupSettings settings)
    {
        _settings = settings;
        _store = DurablePlugins.Of(Context.System).SnapshotStore(settings);
        _id = $"smr:{settings.Name}:=origin";
        _number = MemberNames.IdOf(settings.NodeName).Value;
    }

    /// <summary>Creates the props from the settings of group 0. Throws if they name no suitable snapshot store.</summary>
    public static Props Props(ExtendedActorSystem system, GroupSettings requested)
    {
        var settings = PluginInstances.DeclareAndValidateStore(
            system, Model.Settings.NodeSettingsResolver.Complete(system, requested, hostsReplica: false));
        return Actor.Props.Create(() => new BootstrapIdStore(settings));
    }

    protected override void PreStart() => CallStore();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case StoreBootstrapId store:
                _wanted ??= store.BootstrapId;
                if (_isRead)
                    CallStore();
                break;
            case LoadSnapshotResult { Snapshot: var found }:
                OnRead(found?.Metadata.SequenceNr == _number ? Decode(found.Snapshot) : null);
                break;
            case RewriteRecord:
                _isStored = false;
                CallStore();
                break;
            case LoadSnapshotFailed { Cause: InvalidDataException or SerializationException } corrupt:
                WarnOfCorruption(corrupt.Cause);
                OnRead(null);
                break;
            case LoadSnapshotFailed failed:
                OnFailed(failed.Cause.Message);
                break;
            case SaveSnapshotFailure failed:
                OnFailed(failed.Cause.Message);
                break;
            case SaveSnapshotSuccess:
                OnStored();
                Timers.CancelAll();
                break;
            case Due { HasTimedOut: true }:
                OnFailed($"no answer within {_settings.JournalWriteTimeout.TotalSeconds} s");
                break;
            case Due:
                CallStore();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void CallStore()
    {
        if (!_isRead)
        {
            _store.Tell(new LoadSnapshot(_id, new SnapshotSelectionCriteria(_number, DateTime.MaxValue), long.MaxValue), Self);
        }
        else if (!_isStored && _wanted is { } bootstrapId)
        {
            var metadata = new SnapshotMetadata(_id, _number, Context.System.Scheduler.Now.UtcDateTime);
            _store.Tell(new SaveSnapshot(metadata, StorageEnvelope.Write(new SnapshotPiece(Encoding.UTF8.GetBytes(bootstrapId)))), Self);
        }
        else
        {
            return;
        }

        Timers.StartSingleTimer(_id, new Due(HasTimedOut: true), _settings.JournalWriteTimeout);
    }

    private string? Decode(object stored)
    {
        try
        {
            return StorageEnvelope.Read(stored) is SnapshotPiece piece ? Encoding.UTF8.GetString(piece.Bytes.Span) : null;
        }
        catch (SerializationException corrupt)
        {
            WarnOfCorruption(corrupt);
            return null;
        }
    }

    private void WarnOfCorruption(Exception cause) =>
        _log.Warning("Group {0}: {1} is corrupt, and is replaced: {2}", _settings.Name, _id, cause.Message);

    private void OnStored()
    {
        _isStored = true;
        NodeRecords.Of(Context.System)
            .Add(new("origin of the region", _id, _settings.SnapshotPluginId, Self) { Number = _number, Owner = _settings.Owner });
    }

    private void OnRead(string? bootstrapId)
    {
        if (_isRead)
            return;
        (_isRead, _wanted) = (true, bootstrapId ?? _wanted);
        if (bootstrapId is not null)
            OnStored();
        Timers.CancelAll();
        Context.Parent.Tell(new BootstrapIdRead(bootstrapId), Self);
        CallStore();
    }

    private void OnFailed(string reason)
    {
        if (!_hasWarned)
            _log.Warning("Group {0}: the snapshot store has failed for {1}; retrying: {2}", _settings.Name, _id, reason);
        _hasWarned = true;
        if (!_isRead)
            Context.Parent.Tell(new BootstrapIdRead(null), Self);
        Timers.StartSingleTimer(_id, new Due(HasTimedOut: false), _settings.JournalRestartInterval);
    }

    private sealed record Due(bool HasTimedOut) : ILocalMessage;
}
