using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// Seeds the thread-local random generator from which Akka.NET draws the uids of actors and systems and its gossip targets. Akka.NET has no
/// API for that. A test that compares two processes would detect that Akka.NET has begun to use another generator.
/// </summary>
internal static class AkkaRandomSeeder
{
    private static readonly ThreadLocal<Random> Source = AkkaInternals.Current.RandomGenerators()
        ?? throw new MissingFieldException("Akka.Util.ThreadLocalRandom has no field _rng: this version of Akka.NET can't be simulated.");

    /// <summary>Seeds the generator of the current thread.</summary>
    public static void Seed(ulong seed) => Source.Value = new Random((int)seed);
}
