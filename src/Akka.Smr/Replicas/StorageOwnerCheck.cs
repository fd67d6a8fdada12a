using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas;

/// <summary>
/// Checks which members have used this storage. If a member of the group already has records here, no group of this name is bootstrapped
/// again, because the node has most likely returned under another name. The replica can still join an existing group that includes it.
/// </summary>
internal sealed class StorageOwnerCheck(ReplicaContext host, IActorRef registry)
{
    private bool _isRegistered;

    /// <summary>A description of the storage's owners; null if there are none or they do not matter.</summary>
    public string? OwnerDescription { get; private set; }

    /// <summary>True if no member of the group has ever used this storage.</summary>
    public bool IsFree { get; private set; } = true;

    /// <summary>Creates the check for a new incarnation. Each incarnation has its own registry actor.</summary>
    public static StorageOwnerCheck Start(ReplicaContext host, long incarnationNumber) =>
        new(host, host.Context.ActorOnSameDispatcher(StorageOwnerRegistry.Props(host.Settings), $"residents-{incarnationNumber}"));

    /// <summary>Queries the registry. Pass the reply to <see cref="OnOwnersFound"/>.</summary>
    public void Find() => registry.Tell(FindStorageOwners.Instance, host.Me);

    /// <summary>Returns true if the sender is the registry.</summary>
    public bool IsFrom(IActorRef sender) => sender.Equals(registry);

    public void OnOwnersFound(IReadOnlyList<string?> names)
    {
        // A volatile journal loses its records but leaves the member's entry, which the settings allow.
        if (host.Settings.AllowVolatileJournal)
            names = [.. names.Where(name => name != host.Settings.NodeName)];
        IsFree = names.Count == 0;
        OwnerDescription = IsFree ? null : Describe(names);
    }

    /// <summary>
    /// Looks for a table file that has outlived its journal and the registry. It does not matter if the settings ask for a restore, or
    /// allow a journal that loses its records. Throws if the folder cannot be read.
    /// </summary>
    public void CheckTables(StorageId own)
    {
        var settings = host.Settings;
        if (!IsFree || settings.Bootstrap != BootstrapMode.New || settings.AllowVolatileJournal || settings.RestoreFrom.Length > 0)
            return;
        if (TableStorages.Find(host.Context.System, settings) is not { } tables
            || TableFiles.FindOfOtherOwner(tables, settings, own) is not { } file)
            return;
        IsFree = false;
        OwnerDescription = $"The tables folder has the file {file} of this group, but the journal has no records for it. If no other "
            + "member has the group, put back this member's journal and snapshots, or restore the group from a backup.";
    }

    /// <summary>Accepts other owners: a member that is configured to join may share a database with the other members.</summary>
    public void AcceptOtherOwners() => OwnerDescription = null;

    /// <summary>
    /// Registers this member as an owner once it has records, so that a replica without records does not bootstrap a group here.
    /// </summary>
    public void RegisterOnce()
    {
        if (_isRegistered)
            return;
        _isRegistered = true;
        registry.Tell(RegisterStorageOwner.Instance, host.Me);
    }

    private string Describe(IReadOnlyList<string?> names)
    {
        var own = host.Settings.NodeName;
        if (names.Contains(own))
            return $"This storage has held records of member {own}, and its journal has none: check that journal-plugin-id points to the "
                + $"journal that it used before.";
        var known = names.Select(name => name is null ? "one that this version can't read" : $"\"{name}\"");
        return $"This storage holds the group {host.Settings.Name} under the name {string.Join(", ", known)}, and this node is called "
            + $"\"{own}\". "
            + "If it is the same member, at a new address or renamed, set akka.smr.node-name to its previous name, and put its new address "
            + "in the list of members.";
    }
}
