using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Storage.Slots;

/// <summary>
/// A journal plugin that passes each persistent actor's requests to a journal of that actor's choice. Akka.NET finds a journal only by its
/// id, and never stops one, but a slot's journal lasts for one claim.
/// </summary>
internal sealed class JournalRouter : UntypedActor
{
    private readonly Dictionary<IActorRef, IActorRef> _journals = [];

    /// <summary>Adds the plugin's section for a group or region to the configuration, and returns its id.</summary>
    public static string Declare(ExtendedActorSystem system, GroupSettings settings)
    {
        var id = $"akka.persistence.smr.{settings.Owner.Replace('.', '~')}.router";
        var dispatcher = HighThroughputDispatcher.On(system, settings.DispatcherId());
        var timeout = system.Settings.Config.GetString($"{settings.JournalPluginId}.recovery-event-timeout", null);
        system.Settings.InjectTopLevelFallback(new MergedConfig(ConfigurationFactory.ParseString($$"""
            {{id}} {
              class = "{{typeof(JournalRouter).FullName}}, Akka.Smr"
              plugin-dispatcher = "{{dispatcher}}"
              {{(timeout is null ? "" : $"recovery-event-timeout = \"{timeout}\"")}}
            }
            """)));
        return id;
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Route route:
                _journals[Context.Watch(route.PersistentActor)] = route.Journal;
                break;
            case Terminated terminated:
                _journals.Remove(terminated.ActorRef);
                break;
            case IJournalRequest when _journals.TryGetValue(Sender, out var journal):
                journal.Tell(message, Sender);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Names a persistent actor's journal. It precedes that actor's first request.</summary>
    internal sealed record Route(IActorRef PersistentActor, IActorRef Journal) : ILocalMessage;
}
