package io.silkkv.raftsm.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineReferenceTest {
  @Test
  void aBatchGetIsOneLookupOfTheEngineAndReportsItsDamage() {
    var damage = new CorruptionException("000007.sst", 0, "a wrong checksum");
    List<String> calls = new ArrayList<>();
    List<CorruptionException> told = new ArrayList<>();
    var reference = new EngineReference();
    reference.tellDamage(told::add);
    reference.set(
        Reflection.newProxy(
            StorageEngine.class,
            (engine, method, arguments) -> {
              calls.add(method.getName());
              throw damage;
            }));

    assertThatThrownBy(() -> reference.getAll(List.of(Slice.EMPTY))).isSameAs(damage);

    assertThat(calls).containsExactly("getAll");
    assertThat(told).containsExactly(damage);
  }
}
