namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The permanently unique id of a Raft group, with its epoch. The successor of a group that lost its majority keeps the id and has a higher
/// epoch. Every message carries both, so that two groups with the same name ignore each other's messages.
/// </summary>
/// <param name="Id">Chosen at random when the group is bootstrapped.</param>
/// <param name="Epoch">Distinguishes the groups that were founded with this id. A later one has a higher epoch.</param>
internal readonly record struct GroupId(Guid Id, long Epoch)
{
    /// <inheritdoc />
    public override string ToString() => $"{Id:N}#{Epoch}";
}
