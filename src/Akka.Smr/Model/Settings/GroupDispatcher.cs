using Akka.Actor;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Model.Settings;

/// <summary>Selects the dispatcher that a group's settings name.</summary>
internal static class GroupDispatcher
{
    /// <summary>Runs the actor on the dispatcher of the group's replica and proxy.</summary>
    public static Props OnDispatcherOf(this Props props, GroupSettings settings) => props.OnDispatcher(settings.DispatcherId());

    public static string DispatcherId(this GroupSettings settings) =>
        settings.UseDispatcher.Length > 0 ? settings.UseDispatcher : SmrDispatchers.Replicas;
}
