namespace Akka.Smr.Simulation.Explorer;

/// <summary>Drives the model to the initial state of a slice, without using its budget.</summary>
internal sealed class Preparation(SmallWorld world)
{
    private const int Plenty = 200;

    public SmallWorld World { get; private set; } = world;

    /// <summary>Elects a member and delivers all resulting messages.</summary>
    public Preparation Elect(int slot)
    {
        Settle().Age(leadersToo: true).Do(ActionKind.Timeout, slot).Settle();
        if (!ReplicaView.Leads(World.Hosts[slot].Replica))
            throw new InvalidOperationException($"{SmallWorld.NameOf(slot)} was not elected:\n{World}");
        return this;
    }

    /// <summary>
    /// Advances every clock by an election timeout, so that no member is sticky. Leaders are skipped by default, because a leader whose own
    /// clock passes the timeout loses its quorum (§6.2).
    /// </summary>
    public Preparation Age(bool leadersToo = false)
    {
        for (var slot = 0; slot < (World.Rules.SharesClock ? 1 : World.Members); slot++)
        {
            if (leadersToo || !Leads(World, slot))
                Do(ActionKind.Age, slot);
        }

        return this;
    }

    public Preparation Do(ActionKind kind, int slot, int other = 0)
    {
        World.Budget = new Budget
        {
            Timeouts = Plenty,
            Heartbeats = Plenty,
            Ages = Plenty,
            Crashes = Plenty,
            Proposals = Plenty - World.Budget.Hints,
            Reads = Plenty,
            FailedWrites = Plenty,
            Transfers = Plenty,
            Changes = Plenty,
            Wipes = Plenty,
            Hints = World.Budget.Hints + 1,
        };
        World = Actions.Apply(World, new ExplorerAction(kind, slot, other));
        return this;
    }

    /// <summary>Delivers all messages and completes all writes among the given members, or among all if none are given.</summary>
    public Preparation Settle(params int[] among) => SettleUntil(static _ => false, among);

    /// <summary>Like <see cref="Settle"/>, but stops as soon as the condition holds.</summary>
    public Preparation SettleUntil(Func<SmallWorld, bool> condition, params int[] among)
    {
        bool IsIn(int slot) => among.Length == 0 || among.Contains(slot);

        var actions = new List<ExplorerAction>();
        while (true)
        {
            if (condition(World))
                return this;
            World.Budget = new Budget();
            Actions.Enabled(World, actions);
            var at = actions.FindIndex(
                action => action.Kind == ActionKind.Persist ? IsIn(action.Slot) : IsIn(action.Slot) && IsIn(action.Other));
            if (at < 0)
                return this;
            World = Actions.Apply(World, actions[at]);
        }
    }

    /// <summary>Delivers one message in each direction.</summary>
    public Preparation Exchange(int from, int to) => Do(ActionKind.Deliver, from, to).Do(ActionKind.Deliver, to, from);

    /// <summary>Drops all messages in flight.</summary>
    public Preparation Lose()
    {
        World = World.Copy();
        World.ClearLinks();
        return this;
    }

    public Preparation Expect(Func<SmallWorld, bool> condition, string what)
    {
        if (!condition(World))
            throw new InvalidOperationException($"The preparation fails: {what}.\n{World}");
        return this;
    }

    public static bool Leads(SmallWorld world, int slot) => ReplicaView.Leads(world.Hosts[slot].Replica);
}
