using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Akka.Smr.Values.Payloads;
using ErrorEventArgs = Newtonsoft.Json.Serialization.ErrorEventArgs;

namespace Akka.Smr.Values.Json;

/// <summary>
/// Keeps an exception in a deeply nested object from overflowing the stack, which would end the process. Json.NET catches and rethrows an
/// exception at every level, and each rethrow takes more stack until the last catch block has ended. The 1.5 MiB of a thread on Windows do
/// not last for a hundred levels. So a level that finds the stack short treats the exception as handled, which frees the stack.
/// </summary>
internal static class DeepFailures
{
    /// <summary>Calls Json.NET, and throws its first failure once the stack is unwound.</summary>
    /// <param name="state">The argument.</param>
    /// <param name="call">Uses serializers whose event <c>Error</c> calls <see cref="OnError"/>.</param>
    public static TResult Guard<TState, TResult>(TState state, Func<TState, TResult> call)
    {
        var session = PayloadSession.Current;
        var outer = (session.IsGuarded, session.DeferredFailure);
        (session.IsGuarded, session.DeferredFailure) = (true, null);
        Exception failure;
        try
        {
            var result = call(state);
            if (session.DeferredFailure is null)
                return result;
            failure = session.DeferredFailure;
        }
        catch (Exception thrown)
        {
            // A later exception may be a consequence of the deferred one.
            failure = session.DeferredFailure ?? thrown;
        }
        finally
        {
            (session.IsGuarded, session.DeferredFailure) = outer;
        }

        ExceptionDispatchInfo.Throw(failure);
        return default;
    }

    public static void OnError(object? sender, ErrorEventArgs error)
    {
        var session = PayloadSession.Current;
        if (!session.IsGuarded || RuntimeHelpers.TryEnsureSufficientExecutionStack())
            return;
        session.DeferredFailure ??= error.ErrorContext.Error;
        error.ErrorContext.Handled = true;
    }
}
