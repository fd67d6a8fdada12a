using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Consumers;

/// <summary>Gives each subscriber of a topic an even, contiguous share of its partitions.</summary>
internal sealed class RangeAssignor(IEnumerable<NamedBytes> members)
{
    private readonly ILookup<string, string> _subscribers = members.OrderBy(static member => member.Name, StringComparer.Ordinal)
        .SelectMany(
            static member => ConsumerProtocol.ReadSubscription(member.Data).Distinct(), static (member, topic) => (member.Name, topic))
        .ToLookup(static one => one.topic, static one => one.Name, StringComparer.Ordinal);

    /// <summary>The topics that any member subscribes to.</summary>
    public IEnumerable<string> Topics => _subscribers.Select(static topic => topic.Key);

    /// <summary>Returns each member's assignment, given the number of partitions of each of the <see cref="Topics"/>.</summary>
    public IEnumerable<NamedBytes> Assign(int[] partitions) => _subscribers.Zip(partitions)
        .SelectMany(static topic => topic.First.Select((member, i) =>
            (Member: member, Share: (topic.First.Key, Share(i, topic.First.Count(), topic.Second)))))
        .GroupBy(static one => one.Member, static one => one.Share)
        .Select(static shares => new NamedBytes { Name = shares.Key, Data = ConsumerProtocol.WriteAssignment(shares) });

    private static int[] Share(int member, int members, int partitions)
    {
        var (each, rest) = Math.DivRem(partitions, members);
        return [.. Enumerable.Range((member * each) + Math.Min(member, rest), member < rest ? each + 1 : each)];
    }
}
