using Akka.Smr.Values.Json;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>Describes one version of a state machine for its snapshots, and compares it with the description in a stored one.</summary>
/// <param name="machine">The state machine.</param>
/// <param name="serialization">The actor system's serialization.</param>
internal sealed class RecordedTypes(StateMachineBase machine, Akka.Serialization.Serialization serialization)
{
    /// <summary>The description for a snapshot's header; empty if there is nothing to describe. All shards share the string.</summary>
    public string Text => field ??= string.Intern(Try(code => code.Describe(isForSnapshot: true).ToString()) ?? "");

    /// <summary>Begins the check of a snapshot with this description. Returns null if its types need no check.</summary>
    public SnapshotTypeCheck? Check(string recorded)
    {
        if (recorded.Length == 0 || recorded == Text)
            return null;
        var changes = Try(code => new TypeComparison(
            TypeDescription.Parse(recorded.Split('\n')), code.Describe(isForSnapshot: true), code).Run());
        return changes is { Count: > 0 } ? new SnapshotTypeCheck(changes, machine.Definition, WarnOnce) : null;
    }

    /// <summary>A type that cannot be described may be one that is never stored, so that must not stop a snapshot or a start.</summary>
    private T? Try<T>(Func<TypeDescriber, T> use)
        where T : class
    {
        try
        {
            return use(new TypeDescriber(serialization, [DeclaredTypes.Of(machine)!]));
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            WarnOnce($"its types cannot be compared with those of its snapshots. {thrown.Message}");
            return null;
        }
    }

    private void WarnOnce(string warning)
    {
        var owner = machine.Definition.HostedType ?? machine.GetType();
        UserJson.Of(serialization).UnknownMembers.WarnOnce(owner, warning, $"{owner.Name}: {warning}");
    }
}
