using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Retries;
using Akka.Smr.Topics;
using static Released.Support;

namespace Released;

/// <summary>A node of the main cluster, or one that restores it.</summary>
internal sealed class Node : Host
{
    /// <summary>The first of each pair is in memory, and the second on disk. Only the patients have a history.</summary>
    public static readonly string[] Baskets = ["carts", "orders"], Erased = ["guests", "patients"];
    public static readonly string[] Split = [.. Baskets, "bookings"];
    public static readonly string[] Regions = [.. Split, .. Erased];
    public static readonly string[] Actors = ["till", "desk", "history", "topics"];
    public static readonly string[] Groups =
        [.. Actors, .. Regions.SelectMany(region => new[] { $"{region}.0", $"{region}.1" }), .. Split.Select(region => $"{region}.2")];

    private Node(string name, string[] members, Partner partner, string hocon)
        : base(name, Settings(name, members) + hocon)
    {
        Partner = partner;
        WithTillAndCarts().WithRegion("orders", Props.Create<Basket>());
        WithDeskAndBookings(partner).WithRegion("guests", Props.Create<Guest>()).WithRegion("patients", Props.Create<Guest>());
        ReplicatedTopics.Get(System);
    }

    public Partner Partner { get; }

    /// <summary>Returns n1 to n3. The last starts first, so that it replays its log before a leader could offer a snapshot.</summary>
    public static Node[] Members(Partner partner) => [.. UpTo(3).Reverse().Select(number => new Node(
        $"n{number}", ["n1", "n2", "n3"], partner,
        "akka.smr.backup { directory = \"backups\", interval = 30 d, archive-interval = 5 s }")).Reverse()];

    /// <summary>Starts a single node on empty storage.</summary>
    public static Node Restored(string name, string settings) => new(name, [name], new Partner(), $"akka.smr.group {{ {settings} }}");

    /// <summary>Returns the id and the name of each piece of the bookings' work that is set aside.</summary>
    public async Task<IEnumerable<string>> SetAside() =>
        Sorted((await Smr.Region("bookings").GetSetAsideWork()).ValueOrThrow().Work.Select(work => $"{work.AggregateId} {work.Name}"));

    private static string Settings(string name, string[] members) => $$"""
        {{Members(name, members, Actors, Regions)}}
        akka.smr.regions { orders.state = disk, patients { state = disk, history = history } }

        """;
}
