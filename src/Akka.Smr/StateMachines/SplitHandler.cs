using System.Reflection;
using Akka.Actor;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A command handler that means <c>apply(c, compute(c, read(c)))</c>. The first two steps may also run early. Their result is only a cache,
/// so it cannot affect the outcome.
/// </summary>
internal sealed class SplitHandler(
    Type type, Func<object, object?> read, Func<object, object?, object?> compute, Func<object, object?, object?> apply)
    : Handler(type, isQuery: false)
{
    /// <summary>Times the computations; null if the replica has no workers.</summary>
    public ITimeProvider? Clock { get; set; }

    /// <summary>The moving average of the computation's duration.</summary>
    public TimeSpan Cost { get; private set; }

    public static SplitHandler Of<T, TInput, TResult>(
        Func<T, TInput> read, Func<T, TInput, TResult> compute, Func<T, TResult, object?> apply)
    {
        ArgumentNullException.ThrowIfNull(read);
        ThrowIfNotStatic<T>(compute);
        ArgumentNullException.ThrowIfNull(apply);
        return new(
            typeof(T), c => read(UnionType.Cast<T>(c)), (c, input) => compute(UnionType.Cast<T>(c), (TInput)input!),
            (c, result) => apply(UnionType.Cast<T>(c), (TResult)result!));
    }

    public static SplitHandler Of<T, TResult>(Func<T, TResult> compute, Func<T, TResult, object?> apply)
    {
        ThrowIfNotStatic<T>(compute);
        ArgumentNullException.ThrowIfNull(apply);
        return new(
            typeof(T), static _ => null, (c, _) => compute(UnionType.Cast<T>(c)),
            (c, result) => apply(UnionType.Cast<T>(c), (TResult)result!));
    }

    public override object? Run(object message)
    {
        var result = Compute(message, Read(message), out var duration);
        RecordCost(duration);
        return Apply(message, result);
    }

    public object? Read(object command)
    {
        using var step = HandlerStep.Read();
        return CommandRunner.ThrowIfTask(read(command));
    }

    /// <summary>Runs the second step. Only this method may be called from another thread.</summary>
    public object? Compute(object command, object? input, out TimeSpan duration)
    {
        using var step = HandlerStep.Compute();
        var start = Clock?.HighResMonotonicClock;
        var result = CommandRunner.ThrowIfTask(compute(command, input));
        duration = (Clock?.HighResMonotonicClock - start) ?? TimeSpan.Zero;
        return result;
    }

    public object? Apply(object command, object? result) => apply(command, result);

    public void RecordCost(TimeSpan duration) => Cost += (duration - Cost) / 8;

    // A static lambda has a target too, but one without fields.
    private static void ThrowIfNotStatic<T>(Delegate compute)
    {
        ArgumentNullException.ThrowIfNull(compute);
        for (var target = compute.Target?.GetType(); target is not null; target = target.BaseType)
        {
            if (target.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Length > 0)
            {
                throw new ArgumentException(
                    $"The compute step of {typeof(T)} captures a variable or an object, which could change while it runs on another "
                    + "thread. Make it static, and pass its data in the command or from the read step.",
                    nameof(compute));
            }
        }
    }
}

/// <summary>A valid result of the first two steps, with the copy of the command that they have had.</summary>
internal sealed record EarlyResult(object Command, object? Value);
