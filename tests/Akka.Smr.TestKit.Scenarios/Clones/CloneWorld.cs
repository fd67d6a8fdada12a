using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Clones;

/// <summary>
/// A group of <see cref="Notebook"/>s on the machines p1 to p3, and machines for copies of it. A machine's digit gives the name of its
/// member, so s2 is also n2.
/// </summary>
internal sealed class CloneWorld(SimulatedWorld world)
{
    public static readonly string[] Production = ["p1", "p2", "p3"];
    public static readonly string[] Staging = ["s1", "s2", "s3"];
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(20);

    private const string Name = "notes";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    public SimulatedWorld World => world;

    public SmrClient this[string machine] => Smr.Get(world[machine].System).Client(Name);

    /// <summary>Runs a script once production has the notes 1 to 3.</summary>
    public static void Run(ulong seed, Action<CloneWorld> script, string config = "") => SimulatedWorld.Run(seed, world =>
    {
        var clones = new CloneWorld(world);
        foreach (var machine in Production.Concat(Staging).Concat(["p4", "t3", "t5"]))
        {
            var own = ConfigurationFactory.ParseString($$"""akka.smr { node-name = n{{machine[1]}}, random-seed = "{{seed}}" }""");
            world.AddNode(machine, own.WithFallback(ConfigurationFactory.ParseString(config)).WithFallback(SimulatedGroup.NodeSettings));
        }

        clones.Start(Production, Production);
        clones.Write("p1", 1, 2, 3);
        world.RunFor(TimeSpan.FromSeconds(2));
        script(clones);
    });

    public static string AddressOf(string machine) => SimulatedGroup.AddressOf(machine);

    public void Start(string[] listed, params string[] machines)
    {
        foreach (var machine in machines)
        {
            var system = world[machine].Start();
            var bootstrap = listed.Contains(machine) ? BootstrapMode.New : BootstrapMode.Join;
            Smr.Get(system).Start(SettingsOf(system, listed) with { Bootstrap = bootstrap }, Props.Create<Notebook>());
        }
    }

    /// <summary>Adds a machine that has only a proxy.</summary>
    public void StartProxy(string[] listed, string machine)
    {
        var system = world.AddNode(machine, SimulatedGroup.NodeSettings).Start();
        Smr.Get(system).StartProxy(SettingsOf(system, listed));
    }

    public void Kill(params string[] machines) => Array.ForEach(machines, machine => world[machine].Kill());

    /// <summary>Gives these machines of staging the disks of their counterparts.</summary>
    public void Clone(params string[] machines) =>
        Array.ForEach(machines, machine => world[$"p{machine[1]}"].Disk.CloneOnto(world[machine].Disk));

    /// <summary>Cuts the links between one machine and some others.</summary>
    public Links Partition(string machine, params string[] others) => world.Network.Across([machine], others).Partition();

    public T Await<T>(Task<T> task) => world.RunUntil(task, Long);

    public bool TryWrite(string machine, int number) => Await(this[machine].Execute<int>(new Note(number))).IsDone;

    public void Write(string machine, params int[] numbers) => Array.ForEach(
        numbers, number => Until(() => this[machine].Execute<int>(new Note(number), $"note-{number}", 1), static result => result.IsDone));

    public int[] Read(string machine) => Until(() => this[machine].Query<int[]>(new GetNotes()), static result => result.IsDone).Value!;

    public GroupStatus Status(string machine) => Await(this[machine].Status());

    public GroupStatus AwaitStatus(string machine, Predicate<GroupStatus> isRight) => Until(() => this[machine].Status(), isRight);

    /// <summary>Waits until a machine's configuration has another machine for its member.</summary>
    public void AwaitMember(string at, string machine) =>
        AwaitStatus(at, status => status.Members.Any(member => member.Address == AddressOf(machine)));

    public GroupStatus AwaitStoppedAsCopy(string machine) =>
        AwaitStatus(machine, static status => status.FaultKind == ReplicaFault.CopiedStorage);

    /// <summary>Asserts that these machines are healthy and are exactly the members.</summary>
    public void AssertGroupOf(params string[] machines) => Assert.All(machines.Select(Status), status =>
    {
        Assert.Null(status.Fault);
        Assert.Equal(machines.Select(AddressOf).Order(), status.Members.Select(static member => member.Address).Order());
    });

    public T Until<T>(Func<Task<T>> call, Predicate<T> isRight)
    {
        for (var end = world.Now + Long; ; world.RunFor(TimeSpan.FromMilliseconds(200)))
        {
            var result = Await(call());
            if (isRight(result))
                return result;
            Assert.True(world.Now < end, $"Seed {world.Seed}: the result is still {result}.");
        }
    }

    private static GroupSettings SettingsOf(ActorSystem system, string[] listed) => GroupSettings.Create(Name, system.Settings.Config) with
    {
        Members = [.. listed.Select(static one => new MemberAddress($"n{one[1]}", AddressOf(one)))],
    };
}
