namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The permanently unique id of a Raft group, with its epoch. A group that is restored from a backup keeps its id and increments its epoch.
/// Every message carries both, so that two groups with the same name ignore each other's messages.
/// </summary>
/// <param name="Id">Chosen at random when the group is bootstrapped.</param>
/// <param name="Epoch">Counts how often a group with this id has been bootstrapped.</param>
public readonly record struct GroupId(Guid Id, long Epoch)
{
    /// <inheritdoc />
    public override string ToString() => $"{Id:N}#{Epoch}";
}
