using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Storage;

/// <summary>The state that a member must persist besides its log (§3.4): its current term and its vote in that term.</summary>
/// <param name="Term">The latest term seen.</param>
/// <param name="Vote">The candidate that got this term's vote, or <see cref="Identity.None"/>.</param>
internal readonly record struct HardState(Term Term, Identity Vote)
{
    /// <inheritdoc />
    public override string ToString() => Vote == Identity.None ? $"term {Term}" : $"term {Term}, vote {Vote}";
}
