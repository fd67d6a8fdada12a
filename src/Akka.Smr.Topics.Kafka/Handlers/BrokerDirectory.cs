using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Shared.Listeners;
using Akka.Smr.Topics.Clients;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>A listener as clients see it.</summary>
internal sealed record BrokerAddress(int Id, string Host, int Port);

/// <summary>The reachable listeners, of which clients use the first, and the ids of the group's members.</summary>
internal sealed record BrokerList(List<BrokerAddress> Listeners, List<int> Replicas, List<int> InSync)
{
    public BrokerAddress Leader => Listeners[0];
}

/// <summary>Describes the replicated group as Kafka's brokers.</summary>
internal sealed class BrokerDirectory(ActorSystem system, TopicsGateway topics, string advertiser, Uri own)
{
    /// <summary>
    /// Derives the brokers' ids from the members' names, so that all nodes agree. If the names end in different numbers, as n1 and n2 do,
    /// those are the ids. Otherwise the ids are hashes.
    /// </summary>
    public static Dictionary<string, int> IdsOf(IReadOnlyList<string> names)
    {
        var numbers = names.ToDictionary(static name => name, NumberOf);
        return numbers.Values.Distinct().Count() == names.Count ? numbers : names.ToDictionary(static name => name, HashOf);

        static int NumberOf(string name) =>
            int.TryParse(name[(name.AsSpan().LastIndexOfAnyExceptInRange('0', '9') + 1)..], CultureInfo.InvariantCulture, out var number)
                ? number
                : HashOf(name);
    }

    /// <summary>
    /// Lists the listeners of the members that are in sync, with the leader's first. Any listener serves any request, so this one is listed
    /// if no member has one. Throws <see cref="SmrRejectedException"/> without a leader, so that the client tries another node.
    /// </summary>
    public async Task<BrokerList> Read()
    {
        var replicas = await topics.Replicas().ConfigureAwait(false);
        var leader = replicas.Leader ?? throw new SmrRejectedException(SmrRejection.NoLeader, "The group of topics has no leader.");
        var ids = IdsOf([.. replicas.Members.Select(static member => member.Name)]);
        var found = await Task.WhenAll(replicas.InSync.OrderBy(member => member.Name != leader.Name).Select(Find)).ConfigureAwait(false);
        return new BrokerList(
            [.. found.OfType<BrokerAddress>().DefaultIfEmpty(At(HashOf(own.Authority), own))],
            [.. ids.Values],
            [.. replicas.InSync.Select(member => ids[member.Name])]);

        async Task<BrokerAddress?> Find(GroupMember member) =>
            await ClientUrlAdvertiser.Read(system, advertiser, member.Address, CancellationToken.None).ConfigureAwait(false) is { } url
                ? At(ids[member.Name], new Uri(url))
                : null;
    }

    /// <summary>Returns true if clients are directed to this listener.</summary>
    public async Task<bool> IsCoordinator() => (await Read().ConfigureAwait(false)).Leader is var leader && leader == At(leader.Id, own);

    private static BrokerAddress At(int id, Uri url) => new(id, url.IdnHost, url.Port);

    private static int HashOf(string name) => BinaryPrimitives.ReadInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name))) >>> 3;
}
