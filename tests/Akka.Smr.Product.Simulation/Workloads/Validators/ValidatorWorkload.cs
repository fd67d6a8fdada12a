using Akka.Actor;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Groups;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Validators;

/// <summary>
/// Runs the state machine of the actor or table workload on four validators, through faults, a rolling upgrade and a restore as a Raft
/// group. Validators share nothing with a cluster, so they run after the plan's actions. Every answer must be a prefix of the final list.
/// </summary>
internal sealed class ValidatorWorkload(IRun run) : IWorkload
{
    private const string List = "list";

    private readonly SeededRandom _random = run.World.RandomOf("validators");
    private readonly bool _hasTables = run.Choose("validators have tables", false, true);
    private readonly List<(Append? Append, int[] List, bool IsDone)> _answers = [];
    private readonly List<Task> _calls = [];
    private int _acknowledgedLength;

    public IReadOnlyList<Part> Parts => [];

    public long Acknowledged => _answers.Count;

    private VirtualGroup Group => field ??= new(run.World, Parties.Roster()) { Machine = _ => MachineOf(version: 1) };

    private ValidatorFaults Faults => field ??= new(run, Group);

    public void Start(Host host)
    {
    }

    public void Tick()
    {
    }

    public Task<bool> Probe(Host host) => Task.FromResult(true);

    public void Verify()
    {
        Group.Names.ForEach(name => Faults.Restart(Group.Node(name)));
        Group.AwaitAgreement(Faults.Honest);
        Work(steps: 30);
        Upgrade();
        Work(steps: 25);
        run.World.RunUntil(() => Faults.AreOver && _calls.TrueForAll(static call => call.IsCompleted), TimeSpan.FromMinutes(2));

        // The longest timer, from a time that wrong clocks have advanced.
        Group.RunFor(10);
        var final = Group.Query<Numbers>(new ReadList(List)).ToArray();
        Group.AwaitAgreement(Faults.Honest);
        Judge(final);
        Faults.Honest.ForEach(name => CheckValidator(name, final));
        if (Group[ValidatorFaults.Faulty].Status.Problem?.Contains("was restored", StringComparison.Ordinal) == true)
            run.Count("validator with an old volume has halted");
        RestoreAsRaftGroup(final);
    }

    private Props MachineOf(int version) => _hasTables
        ? version == 1 ? Props.Create<FirstTableMachine>() : Props.Create<SecondTableMachine>()
        : version == 1 ? Props.Create<ListMachine>() : Props.Create<SecondListMachine>();

    private void Upgrade()
    {
        Group.Machine = _ => MachineOf(version: 2);
        foreach (var name in _random.Shuffle(Group.Names))
        {
            Faults.Restart(Group.Node(name));
            Work(steps: 5);
        }

        _calls.Add(Group.Client("op0").Amend(Group.Genesis.Amended(Group.Genesis.Roster with { Version = 2 })));
    }

    private void Work(int steps)
    {
        for (var step = 0; step < steps; step++)
        {
            var kind = _random.Pick([AppendKind.Plain, AppendKind.MayRefuse, AppendKind.MayThrow, AppendKind.StartsTimer]);
            _calls.Add(Call(_random.Chance(0.25) ? null : new Append(List, [_calls.Count + 1], kind)));
            Group.RunFor(_random.Seconds(0, 0.06));
            if (_random.Chance(0.15))
                Faults.Inject();
            if (Group.Node(_random.Pick(Faults.Honest)) is { State: NodeState.Running } node)
                _ = ReadLocally(node);
            Group.RunFor(_random.Seconds(0, 0.5));
        }
    }

    private async Task Call(Append? append)
    {
        var (client, known) = (Group.Client(_random.Pick(["ann", "bob"])), _acknowledgedLength);
        var result = await (append is null ? client.Query<Numbers>(new ReadList(List)) : client.Execute<Numbers>(append));
        if ((result.IsDone ? result.Value!.ToArray() : Numbers.InRefusal(result.Detail)) is not { } list)
        {
            // The validators may agree only that it has failed, and the text may then be the faulty one's.
            Require(result.Outcome == SmrOutcome.Failed && append?.IsRefusedOn(1) == true, Violations.UnexpectedError, $"{result}");
            _answers.Add((append, [], false));
            return;
        }

        int[] own = result.IsDone ? append?.Values ?? [] : [];
        Require(list.Length >= known + own.Length && list.EndsWith(own), Violations.NotSerializable, $"{result} after {known} values");
        _acknowledgedLength = Math.Max(_acknowledgedLength, list.Length);
        _answers.Add((append, list, result.IsDone));
    }

    private async Task ReadLocally(SimulatedNode node)
    {
        if (Smr.Get(node.System).Groups.Count > 0
            && await Group[node.Name].Replica.Query<Numbers>(new ReadList(List), ReadConsistency.Local) is { IsDone: true } result)
            _answers.Add((null, result.Value!.ToArray(), true));
    }

    private void Judge(int[] final)
    {
        var text = $"The final list is {Numbers.Of(final).Text}.";
        Require(final.Length > 10 && !_calls.Exists(static call => call.IsFaulted), Violations.Vacuous, text);
        Require(final.Distinct().Count() == final.Length, Violations.AppliedTwice, text);
        foreach (var (append, list, isDone) in _answers)
        {
            Require(final.StartsWith(list), Violations.ImpossibleRead, $"An answer was {Numbers.Of(list).Text}. {text}");
            if (append is not { Values: [var value], Kind: var kind })
                continue;
            Require(isDone || !final.Contains(value), Violations.RefusedButApplied, $"{value}. {text}");
            Require(final.Contains(-value) == (kind == AppendKind.StartsTimer), Violations.ScheduledWork, $"{value}. {text}");
        }
    }

    private void CheckValidator(string name, int[] final)
    {
        var (status, replica) = (Group[name].Status, Group[name].Replica);
        Require(status.Amendments == 1, Violations.Unavailable, $"{name} has not changed the version.");
        Require(!status.Accused.Intersect(Faults.Honest).Any(), "honest validator is accused", string.Join(' ', status.Evidence));
        List<int> events = [];
        while (events.Count < final.Length && Group.Await(replica.ReadEvents(events.Count)) is [_, ..] page)
            events.AddRange(page.Select(static one => ((Appended)one.Event).Value));
        Require(events.SequenceEqual(final), Violations.Reader, $"{name} has the events {Numbers.Of(events).Text}.");
    }

    private void RestoreAsRaftGroup(int[] final)
    {
        var survivor = _random.Pick(Faults.Honest);
        Group.Names.FindAll(name => name != survivor).ForEach(name => Group.Node(name).Crash());
        using var backup = new MemoryStream();
        Group.Await(Group[survivor].Replica.Backup(backup));
        Group.Node(survivor).Crash();
        var (file, name) = (Path.GetTempFileName().Replace('\\', '/'), Group.Genesis.Name);
        try
        {
            File.WriteAllBytes(file, backup.ToArray());
            var raft = new SimulatedGroup(run.World, name, MachineOf(2), ["raft"], $"akka.smr.groups.{name}.restore-from = \"{file}\"");
            raft.Start();
            var restored = raft.Ask<Numbers>("raft", new Append(List, [0]), TimeSpan.FromMinutes(1));
            Require(restored == Numbers.Of([.. final, 0]), Violations.LostWrite, $"The restored list is {restored}.");
        }
        finally
        {
            File.Delete(file);
        }
    }

    private void Require(bool condition, string check, string detail)
    {
        if (!condition)
            run.Fail(check, $"Validators: {detail}");
    }
}
