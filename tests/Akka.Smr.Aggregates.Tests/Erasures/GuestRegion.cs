using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Erasures;

/// <summary>Both a command and its event.</summary>
internal sealed record Note(string Text);

/// <summary>Both a command and the message of its effect.</summary>
internal sealed record Invite(string Text);

/// <summary>Writes a note after an hour.</summary>
internal sealed record Remind(string Text);

/// <summary>Both a command and the event that ends the aggregate.</summary>
internal sealed record Leave;

internal sealed record GetLastNote;

internal sealed class Profile
{
    /// <summary>The text with which no state can be created or read in this simulation; null for none.</summary>
    [field: ThreadStatic]
    public static string? Unreadable { get; set; }

    public string LastNote { get; set => field = value == Unreadable ? throw new FormatException("The note is not valid.") : value; } = "";
}

internal sealed class Guest : Aggregate<Profile>
{
    public Guest()
        : base(new Profile())
    {
        Command<Note>((_, note) => Persist(note).Reply(state => state.LastNote));
        Command<Leave>((_, leave) => Persist(leave).End().Reply(""));
        Command<Remind>((_, remind) =>
        {
            Timers.StartSingleTimer("remind", new Note(remind.Text), TimeSpan.FromHours(1));
            return Reply("");
        });
        Command<Invite>((_, invite) =>
        {
            Effects.Run(invite);
            return Reply("");
        });
        Tag<Note>(note => [note.Text[..Math.Min(note.Text.Length, 30)]]);
        Event<Note>((_, note) => new Profile { LastNote = note.Text });
        Event<Leave>((state, _) => state);
        Query<GetLastNote>(state => state.LastNote);
    }
}

/// <summary>A simulated region of guests without a history, on n1 to n3 or on n1 alone.</summary>
internal sealed class GuestRegion
{
    public const string Secret = "Jane Roe, 12 Elm Street";

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    private readonly SimulatedWorld _world;

    public GuestRegion(SimulatedWorld world, string more = "", int nodes = 3, string ofSystems = "")
    {
        _world = world;
        var members = nodes == 1 ? "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1" : "";
        Region = new SimulatedRegion(world, nodes, $"shards = 1, replace-after = 1 h\n{members}\n{more}", ofSystems)
        {
            Aggregate = Props.Create<Guest>(),
            Effects = Props.Create(() => new Mailer(this)),
        };
    }

    public SimulatedRegion Region { get; }

    public Smr Smr => Smr.Get(_world[Region.Refs[0].Node].System);

    public AggregateClient Guests => Smr.Aggregates("orders");

    /// <summary>The texts of all attempts of effects.</summary>
    public List<string> Attempts { get; } = [];

    /// <summary>The answer to each attempt.</summary>
    public object Answer { get; set; } = new Status.Failure(new IOException("The mail service is down."));

    /// <summary>The notes that <see cref="Fill"/> has written for the guest "john".</summary>
    public List<string> OfJohn { get; } = [];

    public GuestRegion Start()
    {
        Region.StartAll();
        return this;
    }

    public void Send(string id, object command, AggregateCallOptions? options = null) =>
        Await(Guests.Execute(id, command, options)).ValueOrThrow();

    /// <summary>Writes notes of "jane", with the secret, and of "john" into the same chunks.</summary>
    public GuestRegion Fill(int chunks)
    {
        for (var i = 0; i < chunks * 3; i++)
        {
            Send("jane", new Note(Secret + new string('x', 10_000)));
            OfJohn.Add($"{OfJohn.Count}{new string('y', 10_000)}");
            Send("john", new Note(OfJohn[^1]));
        }

        return this;
    }

    public string LastNoteOf(string id) => Await(Guests.Query<string>(id, new GetLastNote())).ValueOrThrow();

    public void Erase(string id) => _world.RunUntil(Guests.Erase(id), Long);

    public PurgeReport Purge() => Await(Guests.Purge());

    public void EraseAndPurge(string id)
    {
        Erase(id);
        Assert.Empty(Purge().Remaining);
    }

    public T Await<T>(Task<T> task) => _world.RunUntil(task, Long);

    /// <summary>Returns the nodes whose disks have the secret.</summary>
    public List<string> NodesWithSecret() => [.. Region.Nodes.Where(node => DiskSearch.Find(_world[node].Disk, Secret).Count > 0)];

    /// <summary>Returns the notes of a guest that a reader on a node gets from the first shard.</summary>
    public List<string> NotesOf(string id, string? node = null)
    {
        var shard = (node is null ? Smr : Smr.Get(_world[node].System)).Client("orders.1");
        List<PublishedEvent> read = [];
        var last = Await(shard.FeedRange(count: 0, CancellationToken.None)).Last;
        for (var after = 0L; after < last; after = read is [.., var end] ? end.Sequence : 0)
            read.AddRange(Await(shard.ReadEvents(after)));
        return
        [
            .. read.Select(static one => (AggregateEvent)one.Event).Where(one => one.AggregateId == id)
                .Select(static one => one.Event).OfType<Note>().Select(static note => note.Text),
        ];
    }

    private sealed class Mailer(GuestRegion region) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            region.Attempts.Add(((Invite)((EffectCall)message).Message).Text);
            Sender.Tell(region.Answer);
        }
    }
}
