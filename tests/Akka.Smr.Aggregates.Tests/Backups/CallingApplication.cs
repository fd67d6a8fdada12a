using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Calls;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Backups;

/// <summary>
/// A simulated application with calls. n1 hosts the callers, which are the region "senders" and the actor "clerk". n2 hosts their target
/// "inboxes", and the region "spare", which has no calls. Both have proxies of the rest.
/// </summary>
internal sealed class CallingApplication
{
    public const string Senders = "senders";
    public const string Inboxes = "inboxes";
    public const string Spare = "spare";
    public const string Clerk = "clerk";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);
    private static readonly string[] Nodes = ["n1", "n2"];

    private readonly SimulatedWorld _world;

    public CallingApplication(SimulatedWorld world, string more = "", params string[] absent)
    {
        _world = world;
        Absent = absent;
        foreach (var node in Nodes)
        {
            var config = ConfigurationFactory.ParseString($$"""
                akka.smr {
                  node-name = {{node}}
                  random-seed = "{{world.Seed}}"
                  groups.{{Clerk}}.members = ["n1=akka.tcp://sim@n1:2552"]
                  region { replicas = 1, shards = 1, beacon-interval = 1 s }
                  regions.{{Senders}}.members = ["n1=akka.tcp://sim@n1:2552"]
                  regions.{{Inboxes}}.members = ["n2=akka.tcp://sim@n2:2552"]
                  regions.{{Spare}}.members = ["n2=akka.tcp://sim@n2:2552"]
                }
                """);
            world.AddNode(node, ConfigurationFactory.ParseString(more).WithFallback(config).WithFallback(SimulatedGroup.NodeSettings));
        }

        Start(wiped: []);
    }

    /// <summary>The regions and actors that a node leaves out from the next start on, as in "n2 senders".</summary>
    public string[] Absent { get; set; }

    public Smr On(string node = "n1") => Smr.Get(_world[node].System);

    public T Await<T>(Task<T> task) => _world.RunUntil(task, Long);

    /// <summary>Makes the sender "ann", or the clerk, call the inbox "bob", and waits for the answer.</summary>
    public void Call(string caller, Send send)
    {
        if (caller == Clerk)
            Await(On().Client(Clerk).Execute<object?>(send)).ValueOrThrow();
        else
            Await(On().Aggregates(Senders).Execute("ann", send)).ValueOrThrow();
        _world.RunFor(TimeSpan.FromSeconds(2));
    }

    public int Letters() => Await(On().Aggregates(Inboxes).Query<int>("bob", new CountLetters())).ValueOrThrow();

    public BackupInfo Backup(string region, string file, string node = "n1") => Await(On(node).Region(region).Backup(file, new()));

    public SmrResult<bool> Resume(string region, string node = "n1") => Await(On(node).Region(region).ResumeAfterRestore());

    public PurgeReport EraseAndPurge(string region, string id, string node = "n1")
    {
        _world.RunUntil(On(node).Aggregates(region).Erase(id), Long);
        return Await(On(node).Aggregates(region).Purge());
    }

    public List<string> NodesWith(string text) => [.. Nodes.Where(node => DiskSearch.Find(_world[node].Disk, text).Count > 0)];

    /// <summary>Restarts both nodes. A node with a file loses its disk, and restores from the file all that it holds of the node.</summary>
    public void Restart(string? n1 = null, string? n2 = null)
    {
        string?[] files = [n1, n2];
        foreach (var (node, file) in Nodes.Zip(files))
        {
            var saved = file is null ? [] : SmrBackups.Verify(file).Groups.Select(static group => group.Region ?? group.Group);
            string[] hosted = node == "n1" ? [Senders, Clerk] : [Inboxes];
            var restored = saved.Intersect(hosted)
                .Select(name => $"akka.smr.{(name == Clerk ? "groups" : "regions")}.{name}.restore-from = \"{file}\"");
            _world[node].Kill();
            _world[node].Reconfigure(ConfigurationFactory.ParseString(string.Join('\n', restored)));
        }

        Start([.. Nodes.Where((_, index) => files[index] is not null)]);
    }

    private void Start(string[] wiped)
    {
        foreach (var node in Nodes)
        {
            var smr = Smr.Get(_world[node].Restart(wiped.Contains(node)));
            foreach (var region in ((string[])[Senders, Inboxes, Spare]).Where(name => !Absent.Contains($"{node} {name}")))
            {
                var aggregate = region == Inboxes ? Props.Create<Inbox>() : Props.Create<Sender>();
                _ = node == (region == Senders ? "n1" : "n2") ? smr.StartAggregates(region, aggregate) : smr.StartAggregatesProxy(region);
            }

            _ = node == "n1" ? smr.Start(Clerk, Props.Create<ClerkActor>()) : smr.StartProxy(Clerk);
        }

        _world.RunFor(TimeSpan.FromSeconds(10));
    }

    /// <summary>Makes a caller pass a letter on. It keeps no copy, and may end with that command.</summary>
    internal sealed record Send(string Text = "hello", bool Ends = false);

    /// <summary>Gives the clerk a timer. A restore suspends an actor only if it has pending work.</summary>
    internal sealed record SendTomorrow;

    /// <summary>Both a command and its event.</summary>
    internal sealed record Letter(string Text);

    internal sealed record Sent;

    internal sealed record CountLetters;

    internal sealed class Sender : Aggregate<int>
    {
        public Sender()
            : base(0)
        {
            Command<Send>((_, send) =>
            {
                Effects.Execute(Inboxes, "bob", new Letter(send.Text));
                return send.Ends ? Persist(new Sent()).End() : Persist(new Sent());
            });
            Command<CommandAnswered>((_, answer) => answer.IsDone ? Reply(null) : throw new InvalidOperationException("It is refused."));
            Event<Sent>(static (count, _) => count + 1);
        }
    }

    /// <summary>Stores a letter. It refuses an advertisement, only repeats a question, and throws for an unfinished one.</summary>
    internal sealed class Inbox : Aggregate<int>
    {
        public Inbox()
            : base(0)
        {
            Command<Letter>((_, letter) => letter.Text switch
            {
                [.., '?'] => Reply(letter.Text),
                [.., '!'] => Refuse("No advertisements."),
                [.., ','] => throw new FormatException("The letter is unfinished."),
                _ => Persist(letter),
            });
            Event<Letter>(static (count, _) => count + 1);
            Query<CountLetters>(static count => count);
        }
    }

    internal sealed class ClerkActor : StateMachineActor
    {
        private int _answers;

        public ClerkActor()
        {
            Command<Send>(send =>
            {
                Effects.Execute(Inboxes, "bob", new Letter(send.Text));
                return null;
            });
            Command<SendTomorrow>(_ =>
            {
                Timers.StartSingleTimer("tomorrow", new Send(), TimeSpan.FromDays(1));
                return null;
            });
            Command<CommandAnswered>(answer => answer.IsDone ? ++_answers : throw new InvalidOperationException("It is refused."));
            Snapshot(() => _answers, saved => _answers = saved);
        }
    }
}
