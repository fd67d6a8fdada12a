using Akka.Smr.Protocol.Sites;
using Akka.Smr.Replicas.Lifecycle.Earlier;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>Gathers the <see cref="StorageFacts"/> that a node can read by itself. It makes no decision.</summary>
/// <param name="host">The replica.</param>
/// <param name="found">The content of its journal.</param>
/// <param name="owners">The registry of its storage.</param>
/// <param name="onChanged">Called when a probe or a wait has ended.</param>
/// <param name="fail">Called with the reason why the storage cannot be read.</param>
internal sealed class StorageInspection(
    ReplicaContext host, JournalRecovered found, StorageOwners owners, Action onChanged, Action<string> fail)
{
    private readonly SiteContext _site = SiteContext.Of(host.Context.System);
    private StartupStep? _pending;

    private StorageFacts _read = new(host.Settings, host.SiteSettings)
    {
        HasRecords = found.State is not null,
        HasGroup = found is { State: not null, Group: not null } or { State: null, Replacement: not null },
        RecordsOwnerKind = found.HasOwner,
        IsFollowed = host.IsFollowed,
    };

    /// <summary>The facts that were read so far, with the current state of the site.</summary>
    public StorageFacts Facts => _read with
    {
        StoredRole = _site.Stored is { } stored ? new StoredRoleReader.Result(stored, null) : _read.StoredRole,
        IsSiteStarting = _site.View.Role == SiteRole.Starting,
        IsAtOtherSite = !host.Site.TakesCommands,
        SiteObstacle = host.SiteObstacle,
        AwaitsPlan = host.AwaitsPlan,
    };

    /// <summary>Starts a step that supplies a further fact. Returns false for any other step.</summary>
    public bool TryStart(StartupStep step)
    {
        if (step == StartupStep.ProbeRegionData)
            host.Context.Watch(host.Context.ActorOnSameDispatcher(RegionDataCheck.Props(host.Settings, found)));
        else if (step == StartupStep.ProbeStoredRole)
            StoredRoles.Of(host.Context.System).ReaderFor(host.Settings).Tell(new StoredRoleReader.Read(), host.Me);
        else if (step == StartupStep.WaitForRole)
            host.Timers.StartSingleTimer(Signal.CheckDue, host.Settings.IntroductionInterval);
        else if (step == StartupStep.ProbeOwners)
            owners.Find();
        else
            return false;
        _pending = step;
        return true;
    }

    /// <summary>Handles the result of the pending step. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        switch (message)
        {
            case RegionDataCheck.Completed check when _pending == StartupStep.ProbeRegionData:
                host.Context.Stop(host.Context.Unwatch(host.Sender));
                Complete(_read with { RegionData = check });
                return true;
            case StoredRoleReader.Result role when _pending == StartupStep.ProbeStoredRole:
                Complete(_read with { StoredRole = role });
                return true;
            case Signal.CheckDue when _pending == StartupStep.WaitForRole:
                Complete(_read);
                return true;
            case StorageOwnersFound registered when owners.IsFrom(host.Sender):
                OnOwnersFound(registered.Names);
                return true;
            case StorageOwnersUnknown unknown when owners.IsFrom(host.Sender):
                fail(unknown.Detail);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Also looks for a table file that has outlived its journal and the registry.</summary>
    private void OnOwnersFound(IReadOnlyList<string?> names)
    {
        string? file = null;
        try
        {
            if (names.Count == 0 && StartupRules.HeedsTableFiles(host.Settings)
                && TableStorages.Find(host.Context.System, host.Settings) is { } tables)
                file = TableFiles.FindOfOtherOwner(tables, host.Settings, found.Storage);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            fail($"Cannot list the tables folder: {unreadable.Message}");
            return;
        }

        Complete(_read with { Owners = names, OrphanedTableFile = file });
    }

    private void Complete(StorageFacts facts)
    {
        (_read, _pending) = (facts, null);
        onChanged();
    }

    private enum Signal
    {
        CheckDue,
    }
}
