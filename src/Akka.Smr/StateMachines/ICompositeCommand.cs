using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>A command that runs several of the application's commands and queries, such as the steps of a transaction.</summary>
[ExtensionApi]
internal interface ICompositeCommand
{
    /// <summary>Each command and query, in the form in which the state machine would receive it alone.</summary>
    IEnumerable<object> Parts { get; }
}
