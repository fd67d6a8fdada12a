using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit;

/// <summary>An independent specification of a state machine's behaviour, against which the replies of a cluster are checked.</summary>
public abstract class StateMachineModel
{
    private protected StateMachineModel()
    {
    }

    /// <summary>Creates a model.</summary>
    /// <typeparam name="TState">The model's state: an immutable value, such as a record or an immutable collection.</typeparam>
    /// <param name="initial">The state before the first command.</param>
    /// <param name="step">
    /// Returns the state after a command or query and the reply to it, or a null reply if none is expected. If it throws, the state machine
    /// is expected to fail too and to leave its state unchanged.
    /// </param>
    public static StateMachineModel Of<TState>(TState initial, Func<TState, object, (TState Next, object? Reply)> step)
    {
        ArgumentNullException.ThrowIfNull(step);
        return new Stepwise<TState>(initial, step);
    }

    /// <summary>Starts a run of the model from its initial state.</summary>
    internal abstract Func<object, Answer> Start();

    private sealed class Stepwise<TState>(TState initial, Func<TState, object, (TState Next, object? Reply)> step) : StateMachineModel
    {
        internal override Func<object, Answer> Start()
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
