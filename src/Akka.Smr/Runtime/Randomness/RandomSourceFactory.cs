using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Smr.Runtime.Randomness;

/// <summary>Creates all random number generators of an actor system; see <see cref="RandomSource"/>.</summary>
internal sealed class RandomSourceFactory : IExtension
{
    private readonly string _seed;
    private readonly string _address;

    // Wiped storage must get a new storage id, and a group that is bootstrapped again a new group id, even under the same seed.
    private readonly long _startedAt;
    private readonly ConcurrentDictionary<string, int> _derived = new(StringComparer.Ordinal);

    public RandomSourceFactory(ExtendedActorSystem system)
    {
        _seed = system.Settings.Config.GetString("akka.smr.random-seed", "");
        _address = system.Provider.DefaultAddress.ToString();
        _startedAt = system.Scheduler.Now.UtcTicks;
    }

    public RandomSource Derive(string purpose)
    {
        if (string.IsNullOrEmpty(_seed))
            return RandomSource.FromOperatingSystem();

        var number = _derived.AddOrUpdate(purpose, 1, (_, before) => before + 1);
        return RandomSource.FromSeed($"{_seed}\n{_address}\n{_startedAt}\n{purpose}\n{number}");
    }
}
