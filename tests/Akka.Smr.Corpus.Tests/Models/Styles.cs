using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using Newtonsoft.Json;

namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>Common styles of a whole state.</summary>
public static class Styles
{
    public static DomainModel PhaseRecords => Of<Parcel, Scan>(
        "phase-records", () => new Parcel.Packing([]), step => step == 6 ? new Scan.Dispatched() : new Scan.Packed($"a{step}", step),
        (parcel, scan) => (parcel, scan) switch
        {
            (Parcel.Packing(var content), Scan.Packed(var article, var pieces)) => new Parcel.Packing(content.Add((article, pieces))),
            (Parcel.Packing(var content), Scan.Dispatched) => new Parcel.Sent(content.Sum(line => line.Pieces)),
            _ => parcel,
        },
        parcel => parcel is Parcel.Packing packing ? Join(packing.Content) : $"{parcel}");

    public static DomainModel Unions => OfValues<Payment>(
        "unions",
        step => (step % 4) switch
        {
            0 => new Payment(step),
            1 => new Payment((long)step),
            2 => new Payment($"v{step}"),
            _ => new Payment(new Visa(step)),
        },
        payment => $"{payment.Value?.GetType().Name} {payment.Value}");

    // The state is null before the first command.
    public static DomainModel NullAtFirst => Of<Values<int>, Added<int>>(
        "null-at-first", () => null!, step => new(step), (known, added) => new((known?.Items ?? []).Add(added.Value)),
        known => Join(known?.Items ?? []));

    public static DomainModel EntityBase => Entities.Hosting<Hotel>("entity-base");

    public static DomainModel Board => Entities.Hosting<Game>("game-board");

    public static DomainModel ObjectKeys => Entities.Hosting<Depot>("object-keys");

    public static DomainModel Getters => Of(
        "unstored-getters", () => new Auction([], DateTimeOffset.UnixEpoch.AddYears(90)), step => new Added<int>(step),
        (auction, bid) => auction with { Bids = bid.Value == 4 ? [] : auction.Bids.Add(bid.Value) }, auction => Join(auction.Bids));

    public static DomainModel LinqInState => Of(
        "linq-in-state", () => new Playlist([]), step => new Added<int>(step),
        (list, added) => new Playlist(list.Songs.Where(song => song != added.Value - 2).Append(added.Value)), list => Join(list.Songs));

    public static DomainModel LinqInMessage => OfValues(
        "linq-in-message",
        step => new Picked(
            Enumerable.Range(1, step).Select(i => $"n{i}"), [step], new Dictionary<string, int> { ["a"] = step }.AsReadOnly()),
        picked => $"{Join(picked.Names)} {Join(picked.One)} {Join(picked.Counts)}");

    public static DomainModel Envelope => OfValues(
        "metadata-envelope",
        step => new Wrapped<object>(
            new Added<int>(step),
            ImmutableDictionary<string, object?>.Empty.Add("at", DateTimeOffset.UnixEpoch).Add("id", Guid.AllBitsSet)
                .Add("day", DayOfWeek.Monday).Add("text", "2026-01-01T00:00:00Z")),
        one => $"{one.Data} {Join(one.Headers.Select(header => $"{header.Key} {header.Value?.GetType().Name}").Order())}");

    public union Payment(int, long, string, Card);

    public closed record Card;

    public sealed record Visa(int Number) : Card;

    public abstract record Parcel
    {
        private Parcel()
        {
        }

        public sealed record Packing(ImmutableArray<(string Article, int Pieces)> Content) : Parcel;

        public sealed record Sent(int Pieces) : Parcel;
    }

    public abstract record Scan
    {
        public sealed record Packed(string Article, int Pieces) : Scan;

        public sealed record Dispatched : Scan;
    }

    public abstract class Entity
    {
        private int _key;
        private int? _hash;

        public virtual int Key { get => _key; protected set => _key = value; }

        public override bool Equals(object? obj) => obj is Entity other && other.GetType() == GetType() && other.Key == Key;

        public override int GetHashCode() => _hash ??= Key * 17;
    }

    public sealed class Room : Entity
    {
        public Room(int number) => Key = number;

        private Room()
        {
        }

        public decimal Rate { get; private set; }

        public void Raise(decimal by) => Rate += by;
    }

    public sealed class Hotel : Entity, Entities.IEntity
    {
        [JsonProperty]
        private readonly HashSet<Room> _rooms = [];

        public IEnumerable<Room> Rooms => _rooms.OrderBy(room => room.Key);

        public void Apply(int number)
        {
            if (_rooms.TryGetValue(new Room(number % 3), out var room))
                room.Raise(number);
            else
                _rooms.Add(new Room(number % 3));
        }

        public override string ToString() => Join(Rooms.Select(room => $"{room.Key}:{room.Rate}"));
    }

    public sealed class Rounds : KeyedCollection<int, Added<int>>
    {
        protected override int GetKeyForItem(Added<int> item) => item.Value;
    }

    public sealed class Game : Entities.IEntity
    {
        public int[,] Cells { get; } = new int[3, 4];

        public LinkedList<int> Moves { get; } = [];

        public OrderedDictionary<string, int> Players { get; } = [];

        public ConcurrentDictionary<int, string> Notes { get; } = [];

        public Rounds Rounds { get; } = [];

        public void Apply(int number)
        {
            Cells[number % 3, number % 4] = number;
            Moves.AddFirst(number);
            Players.Insert(0, $"p{number}", number);
            Notes[number] = "x";
            Rounds.Add(new(number));
        }

        public override string ToString() => $"{Join(Cells.Cast<int>())} {Join(Moves)} {Join(Players)} {Notes.Count} {Rounds.Contains(2)}";
    }

    public sealed class Zone(string zip)
    {
        public string PostCode { get; } = zip;

        public override bool Equals(object? obj) => obj is Zone other && other.PostCode == PostCode;

        public override int GetHashCode() => HashCode.Combine(PostCode);

        public override string ToString() => PostCode;
    }

    public sealed class Depot : Entities.IEntity
    {
        public Dictionary<Zone, int> Parcels { get; } = [];

        public Dictionary<(string Size, decimal Price), int> Sold { get; } = [];

        public ImmutableDictionary<Records.CustomerId, int> Visits { get; private set; } =
            ImmutableDictionary<Records.CustomerId, int>.Empty;

        public void Apply(int number)
        {
            Parcels[new Zone($"{number % 2}")] = number;
            Sold[($"s{number % 3}", 1.50m)] = number;
            Visits = Visits.SetItem(new(number % 3), number);
        }

        public override string ToString() => $"{Join(Parcels)} {Join(Sold)} {Join(Visits.OrderBy(visit => visit.Key.Value))}";
    }

    public sealed record Auction(ImmutableList<int> Bids, DateTimeOffset Ends)
    {
        public int Highest => Bids.Max();

        public TimeSpan Left => Ends - DateTimeOffset.UtcNow;
    }

    public sealed record Playlist(IEnumerable<int> Songs);

    public sealed record Picked(IEnumerable<string> Names, IReadOnlyList<int> One, IReadOnlyDictionary<string, int> Counts);

    public sealed record Wrapped<T>(T Data, ImmutableDictionary<string, object?> Headers);
}
