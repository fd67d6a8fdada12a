namespace Akka.Smr;

/// <summary>A member's name and the address of its node.</summary>
/// <param name="Name">The <c>node-name</c> of that node.</param>
/// <param name="Address">The node's address, such as "akka.tcp://store@10.0.0.1:4051".</param>
public sealed record MemberAddress(string Name, string Address)
{
    /// <summary>
    /// True if the member votes but stores no data. A node reads this only from its own entry, when the group is bootstrapped or the node
    /// is added.
    /// </summary>
    public bool IsWitness { get; init; }

    /// <summary>
    /// The election priority, from 0 to 3. A member with a lower priority waits longer before it starts an election. A node reads this only
    /// from its own entry, when the group is bootstrapped or the node is added. After that, <see cref="SmrClient.ChangePriority"/> changes
    /// it.
    /// </summary>
    public int Priority { get; init; }
}
