using System.Buffers.Binary;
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
    /// <summary>Derives a broker's id from a member's name, so every node computes the same one, also after the member has moved.</summary>
    public static int IdOf(string name) => BinaryPrimitives.ReadInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name))) >>> 3;

    /// <summary>
    /// Lists the listeners of the members that are in sync, with the leader's first. Any listener serves any request, so this one stands in
    /// if no member has one. Throws <see cref="SmrRejectedException"/> without a leader, so that the client tries another node or site.
    /// </summary>
    public async Task<BrokerList> Read()
    {
        if (topics.IsCopy)
            throw new SmrRejectedException(SmrRejection.NotPrimary, "This site is not the primary. Connect Kafka's clients to the other.");
        var replicas = await topics.Replicas().ConfigureAwait(false);
        var leader = replicas.Leader ?? throw new SmrRejectedException(SmrRejection.NoLeader, "The group of topics has no leader.");
        var found = await Task.WhenAll(replicas.InSync.OrderBy(member => member.Name != leader.Name).Select(Find)).ConfigureAwait(false);
        return new BrokerList(
            [.. found.OfType<BrokerAddress>().DefaultIfEmpty(At(own.Authority, own))],
            [.. replicas.Members.Select(static member => IdOf(member.Name))],
            [.. replicas.InSync.Select(static member => IdOf(member.Name))]);
    }

    private static BrokerAddress At(string name, Uri url) => new(IdOf(name), url.IdnHost, url.Port);

    private async Task<BrokerAddress?> Find(GroupMember member) =>
        await ClientUrlAdvertiser.Read(system, advertiser, member.Address, CancellationToken.None).ConfigureAwait(false) is { } url
            ? At(member.Name, new Uri(url))
            : null;
}
