using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Replicas;

/// <summary>
/// Whose storage this is. Where a member of the group has its records already, no group of this name is founded again: the node has most
/// likely come back under another name. It still takes its place in a group that exists, if that says so.
/// </summary>
internal sealed class StorageOwnerCheck(ReplicaContext host, IActorRef register)
{
    private bool _hasMovedIn;

    /// <summary>Whose it is, in a sentence; null if it is nobody's, or that does not matter.</summary>
    public string? Whose { get; private set; }

    /// <summary>Whether no member of the group has ever lived here.</summary>
    public bool IsFree { get; private set; } = true;

    /// <summary>The residents of a life that begins; each life has a register of its own.</summary>
    public static StorageOwnerCheck Begin(ReplicaContext host, long life) =>
        new(host, host.Context.ActorBeside(StorageOwnerRegistry.Props(host.Settings), $"residents-{life}"));

    /// <summary>Asks the register; the answer goes to <see cref="Know"/>.</summary>
    public void Find() => register.Tell(FindResidents.Instance, host.Me);

    /// <summary>Whether a message comes from the register.</summary>
    public bool IsFrom(IActorRef sender) => sender.Equals(register);

    public void Know(IReadOnlyList<string?> names)
    {
        // A journal that forgets leaves its member's entry behind, and was allowed to.
        if (host.Settings.AllowVolatileJournal)
            names = [.. names.Where(name => name != host.Settings.NodeName)];
        IsFree = names.Count == 0;
        Whose = IsFree ? null : Describe(names);
    }

    /// <summary>Whoever is to join was told so, and may share its fellow members' database.</summary>
    public void AreExpected() => Whose = null;

    /// <summary>There are records of this member, so whoever comes without any must not found a group here.</summary>
    public void MoveInOnce()
    {
        if (_hasMovedIn)
            return;
        _hasMovedIn = true;
        register.Tell(RegisterStorageOwner.Instance, host.Me);
    }

    private string Describe(IReadOnlyList<string?> names)
    {
        var own = host.Settings.NodeName;
        if (names.Contains(own))
            return $"This storage has held records of member {own}, and its journal has none: look whether journal-plugin-id leads to the journal that it had.";
        var known = names.Select(name => name is null ? "one that this version can't read" : $"\"{name}\"");
        return $"This storage holds the group {host.Settings.Name} under the name {string.Join(", ", known)}, and this node is called \"{own}\". "
            + "If it is the same member, at a new address or renamed, set akka.smr.node-name to the name that it had, and let the list of members say where it is now.";
    }
}
