using Akka.Smr.Benchmarks.Machine;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>The recipient of the requests of a node's clients.</summary>
internal enum Target
{
    /// <summary>The group's ref.</summary>
    Group,

    /// <summary>One unreplicated actor on this node. It uses PersistAsync, so that commands share flushes.</summary>
    PersistAsync,

    /// <summary>An actor that sends everything back, on this node or on another one.</summary>
    Echo,
}

/// <summary>The workload of one node's clients. Each has one request in flight, unless it has a fixed rate.</summary>
/// <param name="Target">The recipient of the requests.</param>
/// <param name="Clients">The number of clients on this node.</param>
/// <param name="FirstSlot">The slot of the first client. Each client has its own.</param>
/// <param name="Slots">The number of slots that a client writes in turn.</param>
/// <param name="Bytes">The size of a write.</param>
/// <param name="ReadPercent">The percentage of requests that are reads.</param>
/// <param name="EchoAt">The address of the node for <see cref="Target.Echo"/>, or null for this node.</param>
/// <param name="Journal">The journal plugin of the unreplicated actor, or empty for the node's default.</param>
/// <param name="Groups">The number of the node's additional groups over which the clients are spread, or zero to use none.</param>
/// <param name="LedHereOf">
/// In a region, restricts the clients to those of this many aggregates whose shards their node leads. Zero means no restriction.
/// </param>
/// <param name="PerSecond">The rate of each client if it is an <see cref="OpenLoopClient"/>; zero for closed loops.</param>
internal sealed record Workload(
    Target Target, int Clients, int FirstSlot = 0, int Slots = 1, int Bytes = 128, int ReadPercent = 0,
    string? EchoAt = null, string Journal = "", int Groups = 0, int LedHereOf = 0, double PerSecond = 0)
{
    /// <summary>If true, the requests are <see cref="Standby.Orders"/>, and each slot is a customer.</summary>
    public bool PlacesOrders { get; init; }

    /// <summary>The rate of all open-loop clients together; null for closed loops.</summary>
    public double? Offered => PerSecond > 0 ? Math.Round(PerSecond * Clients) : null;

    /// <summary>Returns the endless sequence of one client's requests, which is the same in every run.</summary>
    public IEnumerator<object> RequestsOf(int client) => PlacesOrders ? Standby.Orders.Of(FirstSlot + client, Slots) : BlobsOf(client);

    private IEnumerator<object> BlobsOf(int client)
    {
        var random = new Random(FirstSlot + client);
        var bytes = BytesOf(FirstSlot + client, Bytes);
        for (var i = 0; ; i = (i + 1) % Slots)
        {
            var slot = ((FirstSlot + client) * Slots) + i;
            yield return random.Next(100) < ReadPercent
                ? new SmrQuery(new Read(slot), ReadConsistency.Linearizable)
                : new Write(slot, bytes);
        }
    }

    /// <summary>Returns the bytes that a client writes.</summary>
    public static byte[] BytesOf(int client, int count)
    {
        var bytes = new byte[count];
        new Random(client).NextBytes(bytes);
        return bytes;
    }
}
