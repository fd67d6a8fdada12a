using System.Reflection;
using Akka.Util;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// Seeds the thread-local random generator from which Akka.NET draws the uids of actors and systems and its gossip targets. Akka.NET has no
/// API for that. This is the only private member of Akka.NET that is accessed; a test that compares two processes would detect a change to
/// it.
/// </summary>
internal static class AkkaRandomSeeder
{
    private static readonly ThreadLocal<Random> Source =
        (ThreadLocal<Random>?)typeof(ThreadLocalRandom).GetField("_rng", BindingFlags.NonPublic | BindingFlags.Static)?.GetValue(null)
        ?? throw new MissingFieldException("Akka.Util.ThreadLocalRandom has no field _rng: this version of Akka.NET can't be simulated.");

    /// <summary>Seeds the generator of the current thread.</summary>
    public static void Seed(ulong seed) => Source.Value = new Random((int)seed);
}
