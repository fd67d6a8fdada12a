using Akka.Smr.Benchmarks.Machine;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>Whom the clients of one node speak to.</summary>
internal enum Target
{
    /// <summary>The group's ref.</summary>
    Group,

    /// <summary>One actor on this node, not replicated, that persists each command by itself.</summary>
    Persist,

    /// <summary>The same, with PersistAsync, so that commands share flushes.</summary>
    PersistAsync,

    /// <summary>An actor that sends everything back, on this node or on another one.</summary>
    Echo,
}

/// <summary>What the clients of one node do, each with one request in flight.</summary>
/// <param name="Target">Whom they speak to.</param>
/// <param name="Clients">How many there are on this node.</param>
/// <param name="FirstSlot">The slot of the first; each has its own.</param>
/// <param name="Slots">How many slots a client writes, one after the other.</param>
/// <param name="Bytes">The size of a write.</param>
/// <param name="ReadPercent">How many of a hundred requests are reads.</param>
/// <param name="Consistency">Of the reads.</param>
/// <param name="EchoAt">The node of <see cref="Target.Echo"/>, by its address; null for this one.</param>
/// <param name="Journal">The journal plugin of the one actor that persists; empty for the one that the node uses by default.</param>
/// <param name="Groups">Over how many of the node's further groups the clients are spread; zero for none.</param>
/// <param name="LedHereOf">In a region: of so many aggregates, the clients write only to those whose shards their node leads. Zero for no such choice.</param>
internal sealed record Workload(
    Target Target, int Clients, int FirstSlot = 0, int Slots = 1, int Bytes = 128, int ReadPercent = 0,
    ReadConsistency Consistency = ReadConsistency.Linearizable, string? EchoAt = null, string Journal = "", int Groups = 0, int LedHereOf = 0)
{
    /// <summary>The requests of one client, without end, and the same in every run.</summary>
    public IEnumerator<object> RequestsOf(int client)
    {
        var random = new Random(FirstSlot + client);
        var bytes = BytesOf(FirstSlot + client, Bytes);
        for (var i = 0; ; i = (i + 1) % Slots)
        {
            var slot = ((FirstSlot + client) * Slots) + i;
            yield return random.Next(100) < ReadPercent ? new SmrQuery(new Read(slot), Consistency) : new Write(slot, bytes);
        }
    }

    /// <summary>What a client writes.</summary>
    public static byte[] BytesOf(int client, int count)
    {
        var bytes = new byte[count];
        new Random(client).NextBytes(bytes);
        return bytes;
    }
}
