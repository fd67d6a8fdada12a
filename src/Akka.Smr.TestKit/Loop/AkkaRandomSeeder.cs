using Akka.Smr.Runtime.Reflection;
using Akka.Util;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// Seeds the thread-local random generator from which Akka.NET draws the uids of actors and systems and its gossip targets. Akka.NET has no
/// API for that. A test that compares two processes would detect that Akka.NET has begun to use another generator.
/// </summary>
internal static class AkkaRandomSeeder
{
    private static readonly ThreadLocal<Random> Source = AkkaInternals.Current.RandomGenerators()
        ?? throw PrivateMembers.Missing(typeof(ThreadLocalRandom), "_rng");

    /// <summary>Seeds the generator of the current thread.</summary>
    public static void Seed(ulong seed) => Source.Value = new Random((int)seed);
}
