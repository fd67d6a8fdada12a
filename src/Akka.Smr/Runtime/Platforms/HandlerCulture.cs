using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Smr.Runtime.Platforms;

/// <summary>
/// The culture of a node's handlers, on whichever thread they run. It is the process's default, unless the program has given another to the
/// thread that starts the plugin. The plugin's threads inherit that one, so the existing logs of such a program were computed with it.
/// </summary>
internal sealed class HandlerCulture
{
    private static readonly ConditionalWeakTable<ActorSystem, HandlerCulture> OfSystems = [];

    private readonly CultureInfo? _chosen = ReferenceEquals(CultureInfo.CurrentCulture, ProcessDefault) ? null : CultureInfo.CurrentCulture;

    /// <summary>The name, with a number and a date, because cultures of one name can have different formats.</summary>
    public string Description => string.Format(
        Culture, "{0} ({1:N1}; {2:d})", Culture.Name is "" ? "invariant" : Culture.Name, -1234.5, new DateOnly(2000, 12, 31));

    // Despite its name, InstalledUICulture is the culture of a thread for which none was set.
    private static CultureInfo ProcessDefault => CultureInfo.DefaultThreadCurrentCulture ?? CultureInfo.InstalledUICulture;

    private CultureInfo Culture => _chosen ?? ProcessDefault;

    /// <summary>Returns the instance of an actor system. The first call determines the culture.</summary>
    public static HandlerCulture Of(ActorSystem system) => OfSystems.GetValue(system, static _ => new HandlerCulture());

    /// <summary>Gives the calling thread this culture until the result is disposed.</summary>
    public Scope Enter()
    {
        var outer = CultureInfo.CurrentCulture;
        Set(Culture);
        return new Scope(outer);
    }

    // The setter allocates an execution context.
    private static void Set(CultureInfo culture)
    {
        if (!ReferenceEquals(CultureInfo.CurrentCulture, culture))
            CultureInfo.CurrentCulture = culture;
    }

    /// <summary>Restores the thread's culture.</summary>
    internal readonly struct Scope(CultureInfo outer) : IDisposable
    {
        public void Dispose() => Set(outer);
    }
}
