using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Logs the exceptions of handlers, because a caller gets only their message. An application may throw for every refusal, so a node logs
/// each type of exception once for each type of message. Thread-safe.
/// </summary>
internal sealed class HandlerExceptionLog : IExtension
{
    // Clients can construct any number of generic message types.
    private const int MaxLogged = 1024;

    private readonly ConcurrentDictionary<(Type Message, Type Thrown), bool> _logged = new();

    /// <summary>Logs the exception that the handler of a command or query has thrown, unless a similar one was logged.</summary>
    public static void Report(ActorSystem system, object request, Exception thrown)
    {
        var logged = PerSystem.Get(system, static _ => new HandlerExceptionLog())._logged;
        var type = ((request as ICommandEnvelope)?.Message ?? request).GetType();
        if (logged.Count < MaxLogged && logged.TryAdd((type, thrown.GetType()), true))
        {
            Logging.GetLogger(system, typeof(HandlerExceptionLog)).Warning(
                thrown,
                "Handling {0} threw {1}, so the request failed without effect. Further such exceptions are not logged. For a refusal that "
                + "you expect, return Fail, or Refuse in an aggregate.",
                type,
                thrown.GetType());
        }
    }
}
