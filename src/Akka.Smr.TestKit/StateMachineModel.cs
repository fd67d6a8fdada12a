using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit;

/// <summary>What a state machine should do, said in another way than by the state machine: the answers of a cluster are held against it.</summary>
public abstract class StateMachineModel
{
    private protected StateMachineModel()
    {
    }

    /// <summary>Makes a model.</summary>
    /// <typeparam name="TState">Its state: a value that never changes, as records and immutable collections are.</typeparam>
    /// <param name="initial">The state before the first command.</param>
    /// <param name="step">
    /// The state after a command or query, and the reply to it; null where none is expected. What it throws is expected to fail in the
    /// state machine, too, and to change nothing.
    /// </param>
    public static StateMachineModel Of<TState>(TState initial, Func<TState, object, (TState Next, object? Reply)> step)
    {
        ArgumentNullException.ThrowIfNull(step);
        return new Stepwise<TState>(initial, step);
    }

    /// <summary>A run of the model from its first state on.</summary>
    internal abstract Func<object, Answer> Begin();

    private sealed class Stepwise<TState>(TState initial, Func<TState, object, (TState Next, object? Reply)> step) : StateMachineModel
    {
        internal override Func<object, Answer> Begin()
        {
            var state = initial;
            return message =>
            {
                try
                {
                    (state, var reply) = step(state, message);
                    return Answer.Reply(reply);
                }
                catch (Exception thrown)
                {
                    return Answer.Failure(thrown.Message);
                }
            };
        }
    }
}
