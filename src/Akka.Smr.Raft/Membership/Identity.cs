namespace Akka.Smr.Raft.Membership;

/// <summary>A member together with its storage. Messages, votes and acknowledgements are attributed to this pair.</summary>
/// <param name="Member">The member.</param>
/// <param name="Storage">The id of the member's storage.</param>
internal readonly record struct Identity(MemberId Member, StorageId Storage)
{
    /// <summary>No member.</summary>
    public static Identity None => default;

    /// <inheritdoc />
    public override string ToString() => $"{Member}/{Storage}";
}
