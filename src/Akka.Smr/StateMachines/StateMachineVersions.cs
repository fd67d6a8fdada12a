using Akka.Actor;
using Akka.Smr.Model;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.StateMachines.Watchdog;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The state machine versions that this node's code can run, and the version that is active in the group. All replicas switch at the same
/// log entry. Earlier entries are run by the version that was active at the time.
/// </summary>
internal sealed class StateMachineVersions
{
    // The newest first.
    private readonly List<StateMachineInstance> _instances = [];

    /// <summary>Creates the state machines of all versions. It must be called inside the actor of the newest version.</summary>
    public StateMachineVersions(StateMachineBase newest, Akka.Serialization.Serialization serialization, Func<Props, ActorBase> make)
    {
        ScheduledWork = newest.Definition.ScheduledWork;
        Rows = newest.Definition.Rows;
        CanHaveKeyFile = newest is TableStateMachine || newest.Definition is { Rows: null, HostedType: null, MeasuredState: null };
        StoredRows = Rows ?? (CanHaveKeyFile ? new TableRows() : null);
        var failureClassifier = new NonDeterministicFailure((newest.Definition.HostedType ?? newest.GetType()).Assembly);
        for (var machine = newest; machine is not null;)
        {
            _instances.Add(new StateMachineInstance(machine, serialization, failureClassifier));
            if (machine.Definition.Upgrade is not { } upgrade)
                break;
            if (make(upgrade.Previous) is not StateMachineBase before || before.Definition.Version >= machine.Definition.Since)
                throw new InvalidOperationException(
                    $"{machine.GetType()} names {upgrade.Previous.Type} as its previous version, but that must be a state machine with a "
                    + $"version below {machine.Definition.Since}.");
            if (before.Definition.Rows is not null)
            {
                before.Definition.Rows = machine.Definition.Rows ?? throw new InvalidOperationException(
                    $"{machine.GetType()} has no tables, but its previous version {upgrade.Previous.Type} does, and their rows would be "
                    + "lost. Derive it from TableStateMachine.");
            }

            ThrowIfKeyTypeChanged(before);
            before.Definition.Close();
            before.Definition.ScheduledWork = ScheduledWork;
            before.Definition.Watch = newest.Definition.Watch;
            (before.Apply.CommandEntered, before.Apply.QueryEntered) = (newest.Apply.CommandEntered, newest.Apply.QueryEntered);
            machine = before;
        }

        Restore(1);
        Rows?.IsReadOnly = false;
    }

    /// <summary>The rows on disk, shared by all versions; null if no version has any.</summary>
    public TableRows? Rows { get; }

    /// <summary>True if the versions in memory may keep their idempotency keys in a table file.</summary>
    public bool CanHaveKeyFile { get; }

    /// <summary>The rows of the table file: <see cref="Rows"/>, or only those of keys. Null if there can be no file.</summary>
    public TableRows? StoredRows { get; }

    /// <summary>The pending timers and effects, shared by all versions.</summary>
    public ScheduledWork ScheduledWork { get; }

    /// <summary>The state machine of the newest version that this code can run.</summary>
    public StateMachineInstance Newest => _instances[0];

    /// <summary>The active version.</summary>
    public int ActiveVersion { get; private set; }

    /// <summary>The state machine of the active version; null if this code cannot run it.</summary>
    public StateMachineInstance? CurrentOrNull { get; private set; }

    /// <summary>
    /// The state machine of the active version. Throws <see cref="UnknownVersionException"/> if this code cannot run it, which stops the
    /// replica until another version is installed.
    /// </summary>
    public StateMachineInstance Current => CurrentOrNull ?? throw new UnknownVersionException(
        $"the group runs version {ActiveVersion} of its state machine, but the code on this node "
        + (ActiveVersion > Newest.Definition.Version
            ? $"supports only versions up to {Newest.Definition.Version}."
            : $"supports only versions from {_instances[^1].Definition.Since}. Declare Upgrade or Since for the older version."));

    /// <summary>
    /// The first version whose activation needs a trial, because it converts the whole state or may rename a table; null if there is none.
    /// Rows and aggregates are converted one at a time, when they are read.
    /// </summary>
    public int? NextConversion =>
        MayRenameTable || (CurrentOrNull is { Definition: { Rows: null, HostedType: null } } && CurrentOrNull != Newest)
            ? Current.Definition.Version + 1
            : null;

    /// <summary>True if a later version replaces a table of the active one by a table of the same types.</summary>
    public bool MayRenameTable =>
        Enumerable.Range(0, IndexOf(ActiveVersion) ?? 0).Any(later => StoredTables.PossibleRenames(DownToActive(later)).Any());

    /// <summary>Gives the state machines of all versions their runner.</summary>
    public void SetRunner(EntryRunner runner)
    {
        foreach (var instance in _instances)
            instance.Definition.Runner = runner;
    }

    /// <summary>Connects the loss policies of all versions to a replica.</summary>
    public void ReportLossesTo(Action<string> report, LossyStateHandling handling, bool isGroupChecked)
    {
        foreach (var instance in _instances)
            instance.Definition.Losses.Attach(handling, isGroupChecked, report);
        ScheduledWork.Encoder.Losses = Newest.Definition.Losses;
        if (Newest.InitialLoss is { } loss)
            Newest.Definition.Losses.ReportState(loss);
    }

    /// <summary>Activates a version without converting the state. The caller must restore the state next.</summary>
    public void Restore(int version)
    {
        ActiveVersion = version;
        Use(IndexOf(version));
    }

    /// <summary>
    /// Switches to a later version, upgrading the state through all versions in between. If this code lacks the previous version, no
    /// command can have run yet, or the replica would have stopped there. The new version then starts from its initial state.
    /// </summary>
    public void Switch(int version)
    {
        var (from, to) = (IndexOf(ActiveVersion), IndexOf(version));
        ActiveVersion = version;
        if (to is not { } target)
        {
            Use(null);
            _ = Current;
            return;
        }

        Rows?.Version = version;
        for (var index = from - 1; index >= target; index--)
            _instances[index.Value].UpgradeFrom(_instances[index.Value + 1]);
        if (from is null)
            _instances[target].ResetToInitial(default);
        Rows?.Accept();
        Use(target);
    }

    /// <summary>Like <see cref="Switch"/>, but reports an exception of the conversion as an <see cref="UpgradeFailedException"/>.</summary>
    public void SwitchAtEntry(int version)
    {
        var from = ActiveVersion;
        try
        {
            Switch(version);
        }
        catch (Exception thrown) when (thrown is not (UnknownVersionException or UnknownCommandException or TableFileException))
        {
            throw new UpgradeFailedException(from, version, thrown);
        }
    }

    /// <summary>Converts a copy of the state, and discards the result. Returns a description of the failure, or null.</summary>
    /// <param name="version">The version to convert to.</param>
    /// <param name="handling">The replica's <c>lossy-state</c>.</param>
    /// <param name="create">
    /// Creates other instances of all versions. A conversion may change fields that no snapshot resets, so the instances that take part in
    /// the switch must not run it twice.
    /// </param>
    public string? TryConversion(int version, LossyStateHandling handling, Func<StateMachineVersions> create)
    {
        if (!(NextConversion <= version))
            return null;
        if (Current.Definition.Rows is { } rows)
        {
            return IndexOf(version) is { } target && StoredTables.FindRename(rows, DownToActive(target)) is { } rename
                ? $"{rename} The group keeps running version {ActiveVersion}."
                : null;
        }

        Newest.Definition.Watch.EnterAs(HandlerKind.Upgrade);
        try
        {
            var trial = create();
            trial.ReportLossesTo(static _ => { }, handling, Newest.Definition.Losses.IsChecked);
            trial.ActiveVersion = ActiveVersion;
            trial._instances[_instances.IndexOf(Current)] = Current;
            trial.Switch(version);

            // The switch also serializes the new state, as the base of rollbacks.
            if (trial.Current is { Definition.Accept: null } converted)
                Checkpoint.Take(converted.Declared, converted.Codec, default, long.MaxValue);
            return null;
        }
        catch (Exception thrown)
        {
            return UpgradeFailedException.Describe(
                ActiveVersion, version, thrown,
                $"This was a trial, and the group keeps running version {ActiveVersion}. Deploy a corrected build, or roll back.");
        }
        finally
        {
            Newest.Definition.Watch.Exit();
        }
    }

    /// <summary>Compares the tables with those of all later versions, because rows remain while a version omits their table.</summary>
    private void ThrowIfKeyTypeChanged(StateMachineBase before)
    {
        foreach (var later in _instances)
        {
            foreach (var table in later.Definition.Tables)
            {
                if (before.Definition.Tables.Find(other => other.Name == table.Name) is not { } old || old.KeyType == table.KeyType)
                    continue;
                throw new InvalidOperationException(
                    $"{later.Machine.GetType()} declares the table \"{table.Name}\" with keys of type {table.KeyType}, but its earlier "
                    + $"version {before.GetType()} uses {old.KeyType}. A table's key type cannot change. Keep {old.KeyType}, or copy the "
                    + "rows to a table with another name.");
            }
        }
    }

    private StateMachineBase[] DownToActive(int index) =>
        [.. _instances[index..(_instances.IndexOf(Current) + 1)].Select(static instance => instance.Machine)];

    private void Use(int? index)
    {
        Rows?.Version = ActiveVersion;
        CurrentOrNull = index is { } known ? _instances[known] : null;
        if (CurrentOrNull is not { } current)
            return;
        ScheduledWork.Handlers = current.Definition.Handlers;
        current.Machine.Apply.ActiveVersion = ActiveVersion;
    }

    private int? IndexOf(int version)
    {
        for (var i = 0; i < _instances.Count; i++)
        {
            if (_instances[i].Definition.Since <= version)
                return _instances[i].Definition.Version >= version ? i : null;
        }

        return null;
    }
}
