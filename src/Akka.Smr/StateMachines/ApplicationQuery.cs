using System.Runtime.ExceptionServices;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A query handler of the application. It changes no state, so even a lack of memory or stack fails only its query. Otherwise an argument
/// that is used as a list's capacity could stop one replica after another.
/// </summary>
[ExtensionApi]
internal sealed class ApplicationQuery<T>(Func<T, object?> run) : Handler(typeof(T), isQuery: true)
{
    public override object? Run(object message)
    {
        try
        {
            return run(UnionType.Cast<T>(message));
        }
        catch (Exception thrown) when (NonDeterministicFailure.IsResourceExhaustion(thrown))
        {
            // An inner exception would still count as a fault of the replica.
            var cause = thrown.GetBaseException();
            var failure = new InvalidOperationException(
                $"The handler of {message.GetType().Name} threw {cause.GetType().Name}: {cause.Message} Limit what the query may ask for.");
            throw ExceptionDispatchInfo.SetRemoteStackTrace(failure, cause.StackTrace ?? "");
        }
    }
}
